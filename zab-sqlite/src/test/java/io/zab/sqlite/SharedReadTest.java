package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SharedReadTest {
    private final BlockingQueue<CompletableFuture<String>> reads = new LinkedBlockingQueue<>();
    private SharedRead<String> shared = new SharedRead<>(this::read, Duration.ofHours(1));

    private Future<String> read() {
        var read = new CompletableFuture<String>();
        reads.add(read);
        return read;
    }

    /** Returns once a new caller waits. */
    private Future<String> call() {
        var call = new FutureTask<>(shared::get);
        Thread thread = new Thread(call);
        thread.setDaemon(true);
        thread.start();
        while (LockSupport.getBlocker(thread) == null && !call.isDone()) {
            Thread.yield();
        }
        return call;
    }

    @Test
    void callersShareOnlyAReadThatBeginsAfterTheirCalls() throws Exception {
        var first = call();
        var second = call();
        var third = call();
        reads.take().complete("old");
        var next = reads.take();
        var late = call();
        next.complete("shared");
        reads.take().complete("new");

        assertThat(first.get()).isEqualTo("old");
        assertThat(second.get()).isEqualTo(third.get()).isEqualTo("shared");
        assertThat(late.get()).isEqualTo("new");
    }

    @Test
    void interruptOrFailureOfOneCallerFailsNoOther() throws Exception {
        var failed = call();
        var interrupted = call();
        var other = call();
        var first = reads.take();
        interrupted.cancel(true);
        reads.take().complete("own");
        first.completeExceptionally(new IllegalStateException("no quorum"));

        assertThat(other.get()).isEqualTo("own");
        assertThatThrownBy(failed::get).hasMessageContaining("no quorum");
    }

    @Test
    void callersDoNotWaitForASlowRead() throws Exception {
        shared = new SharedRead<>(this::read, Duration.ofMillis(10));
        var stuck = call();
        reads.take();
        var other = call();
        reads.take().complete("own");

        assertThat(other.get()).isEqualTo("own");
        stuck.cancel(true);
    }
}
