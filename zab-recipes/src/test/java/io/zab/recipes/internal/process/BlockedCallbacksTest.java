package io.zab.recipes.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.recipes.Coordination;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** The test acts as the timer thread. */
@Timeout(60)
class BlockedCallbacksTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(Coordination.class);
    private final Level configured = logger.getLevel();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final CallbackPool pool = new CallbackPool(null, _ -> {}, () -> {}, () -> false);
    private final CompletableFuture<Thread> entered = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private long now = System.nanoTime();

    @BeforeEach
    void blockACallback() {
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        pool.execute(this::watchForever);
        entered.join();
    }

    @AfterEach
    void close() {
        logger.detachAppender(lines);
        logger.setLevel(configured);
        released.complete(true);
        pool.close();
    }

    private void watchForever() {
        entered.complete(Thread.currentThread());
        released.join();
    }

    private long warningsAfter(int checks) {
        for (int i = 0; i < checks; i++) {
            now += 60 * CallbackPool.CHECK_NANOS;
            pool.growIfStalled(now);
        }
        return lines.list.stream()
                .filter(line -> line.getFormattedMessage().contains("watchForever"))
                .count();
    }

    @Test
    void blockedCallbackIsReportedOnceWithItsStack() {
        assertThat(warningsAfter(CallbackPool.CHECKS_MAX)).isZero();
        assertThat(warningsAfter(100)).isOne();
    }

    @Test
    void callbackThatHasReturnedIsNotReported() throws InterruptedException {
        released.complete(true);
        pool.close();
        entered.join().join(); // The pool waits only a second for its thread.
        warningsAfter(100);

        assertThat(lines.list).noneMatch(line -> line.getFormattedMessage().contains("has not returned"));
    }
}
