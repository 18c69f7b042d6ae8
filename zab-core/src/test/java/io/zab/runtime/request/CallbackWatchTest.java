package io.zab.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Applied;
import io.zab.NodeListener;
import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.support.NodeLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test plays the protocol's rounds. The callback thread never runs, so a waiter that no one wakes never returns. */
@Timeout(60)
class CallbackWatchTest {
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Applied APPLIED = new Applied(Zxid.of(1, 1), new byte[0]);

    private final Callbacks callbacks = new Callbacks(
            new CallbackThread(),
            new NodeListener() {},
            new Permits(100, 1000)::release,
            new NodeLog("watch", PeerId.of(1)));
    private final CallbackWatch watch = callbacks.watch();
    private final CompletableFuture<Applied> received = new CompletableFuture<>();

    @Test
    void secondRoundWakesAThreadWhoseOutcomeIsDelayed() throws Exception {
        awaitOutcome(ROUND_NANOS, Thread.State.WAITING);

        assertThat(watch.check(ROUND_NANOS)).as("more rounds are needed").isTrue();
        assertThat(watch.check(2 * ROUND_NANOS)).isFalse();

        assertThat(received.get()).isSameAs(APPLIED);
    }

    @Test
    void endOfTheRoundsWakesAThreadWhoseOutcomeIsDelayed() throws Exception {
        awaitOutcome(ROUND_NANOS, Thread.State.WAITING);

        watch.end();

        assertThat(received.get()).isSameAs(APPLIED);
    }

    @Test
    void waiterKeepsItsTimerIfRoundsAreTooRare() throws Exception {
        awaitOutcome(2 * ROUND_NANOS, Thread.State.TIMED_WAITING);

        assertThat(received.get()).isSameAs(APPLIED);
    }

    private void awaitOutcome(long roundNanos, Thread.State parked) {
        watch.begin(roundNanos);
        var request = new PendingProposal<>(
                new byte[1], Duration.ofHours(1), 0, callbacks.stages(), PendingProposal::untyped);
        Thread waiter = new Thread(() -> received.complete(request.future().join()));
        waiter.setDaemon(true);
        waiter.start();
        while (waiter.getState() != parked) {
            Thread.yield();
        }
        request.decide(APPLIED);
        callbacks.deliver(List.of(request));
    }
}
