package io.zab.recipes.callers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.lock.FencedLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class WithHoldTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final FencedLock lock = cluster.zab(2).lock("billing");
    private final CompletableFuture<String> work = new CompletableFuture<>();
    private final List<Hold> started = new ArrayList<>();

    private CompletableFuture<String> start(Hold hold) {
        started.add(hold);
        return work;
    }

    private boolean isHeld() {
        cluster.run();
        return !cluster.await(lock.holders()).isEmpty();
    }

    @Test
    void releasesWhenTheStageEnds() {
        CompletableFuture<String> result = lock.withHold(this::start);
        assertThat(isHeld()).isTrue();

        work.complete("done");

        assertThat(result).isCompletedWithValue("done");
        assertThat(isHeld()).isFalse();
    }

    @Test
    void releasesPermitsWhenTheStageFails() {
        CompletableFuture<String> result = cluster.zab(2).semaphore("s", 3).withHold(3, this::start);
        CompletableFuture<Hold> next = cluster.zab(2).semaphore("s", 3).acquire(1);
        cluster.run();
        assertThat(next).isNotDone();

        work.completeExceptionally(new ArithmeticException());

        assertThatThrownBy(result::join).hasCauseInstanceOf(ArithmeticException.class);
        assertThat(cluster.await(next).isValid()).isTrue();
    }

    @Test
    void releasesIfTheFunctionThrowsOrReturnsNull() {
        CompletableFuture<String> thrown = lock.withHold(_ -> {
            throw new AssertionError("planned");
        });
        CompletableFuture<String> empty = lock.withHold(_ -> null);
        cluster.advance(Duration.ofMillis(100));

        assertThat(isHeld()).isFalse();
        assertThatThrownBy(thrown::join).hasRootCauseMessage("planned");
        assertThatThrownBy(empty::join).hasMessageContaining("returned null");
    }

    @Test
    void timeoutWithdrawsAWaitingRequestAtOnce() {
        Hold holder = cluster.await(lock.acquire());
        CompletableFuture<String> result = lock.withHold(this::start);
        cluster.run();

        result.completeExceptionally(new TimeoutException());
        holder.close();

        assertThat(isHeld()).isFalse();
        assertThat(started).isEmpty();
    }

    @Test
    void cancellationNeverReleasesUnderRunningWork() {
        CompletableFuture<String> result = lock.withHold(this::start);
        cluster.run();

        result.cancel(true);
        cluster.advance(Duration.ofSeconds(20));
        assertThat(isHeld()).isTrue();
        assertThat(work).isNotDone();

        work.complete("done");
        assertThat(isHeld()).isFalse();
    }

    @Test
    void timeoutOfTheOutermostCallKeepsNestedLocksUntilTheWorkEnds() {
        FencedLock inner = cluster.zab(2).lock("inner");
        CompletableFuture<String> result = lock.withHold(_ -> inner.withHold(this::start));
        cluster.advance(Duration.ofMillis(100));

        assertThat(warningsAfter(() -> result.completeExceptionally(new TimeoutException())))
                .isEmpty();
        assertThat(isHeld()).isTrue();
        assertThat(started).singleElement().matches(Hold::isValid);

        work.complete("done");
        assertThat(isHeld()).isFalse();
        assertThat(cluster.await(inner.holders())).isEmpty();
    }

    @Test
    void warnsOnceOfAnUnusedHoldWhoseRequestWasCancelledAfterTheGrant() {
        var dropped = lock.acquire();
        var used = cluster.zab(2).lock("used").acquire();
        var closed = cluster.zab(2).lock("closed").acquire();
        cluster.await(dropped);
        cluster.await(closed).close();

        List<String> warnings = warningsAfter(() -> {
            List.of(dropped, dropped, used, closed).forEach(request -> request.cancel(false));
            assertThat(used.join().isValid()).isTrue();
        });

        assertThat(warnings).singleElement().asString().contains("\"billing\"", "withHold");
        assertThat(isHeld()).isTrue();
    }

    @Test
    void warnsOfAnUnusedHoldWhoseStageTimedOutAfterTheGrant() {
        CompletableFuture<Void> queued = lock.acquire().thenAcceptAsync(started::add, _ -> {});
        assertThat(isHeld()).isTrue();

        List<String> warnings = warningsAfter(() -> queued.completeExceptionally(new TimeoutException()));

        assertThat(warnings).singleElement().asString().contains("\"billing\"", "withHold");
        assertThat(isHeld()).isTrue();
    }

    private List<String> warningsAfter(Runnable action) {
        Logger logger = (Logger) LoggerFactory.getLogger(Coordination.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        Level before = logger.getLevel();
        logger.setLevel(Level.WARN);
        try {
            action.run();
            cluster.advance(Duration.ofSeconds(20));
        } finally {
            logger.detachAppender(log);
            logger.setLevel(before);
        }
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
