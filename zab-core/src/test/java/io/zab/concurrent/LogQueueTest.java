package io.zab.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LogQueueTest {
    private final Logger log = RelayedLogger.of(LogQueueTest.class);
    private final ch.qos.logback.classic.Logger own =
            (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(LogQueueTest.class);
    private final ch.qos.logback.classic.Logger parent =
            (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("io.zab");
    private final BlockingQueue<ILoggingEvent> written = new LinkedBlockingQueue<>();
    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    private final Level levelBefore = parent.getLevel();
    private final UnsynchronizedAppenderBase<ILoggingEvent> appender = new UnsynchronizedAppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (List.of(own.getName(), parent.getName()).contains(event.getLoggerName())) {
                event.prepareForDeferredProcessing();
                written.add(event);
            }
        }
    };

    @BeforeEach
    void start() {
        appender.start();
        parent.setLevel(Level.INFO);
        parent.setAdditive(false);
        parent.addAppender(appender);
        LogQueue.SHARED.retain();
    }

    @AfterEach
    void stop() {
        unblocked.complete(true);
        LogQueue.SHARED.release();
        LogQueue.SHARED.flush(Duration.ofMinutes(1));
        parent.detachAppender(appender);
        parent.setAdditive(true);
        parent.setLevel(levelBefore);
    }

    private void block(LogQueue queue) {
        var begun = new CompletableFuture<Boolean>();
        queue.add(1, 0, () -> {
            begun.complete(true);
            unblocked.join();
        });
        begun.join();
    }

    private static void runOnOwnThread(Runnable action) throws InterruptedException {
        Thread.ofPlatform().name("zab-test").start(action).join();
    }

    @Test
    void applicationsThreadLogsDirectly() {
        block(LogQueue.SHARED);

        log.info("direct");

        assertThat(written).extracting(ILoggingEvent::getMessage).containsExactly("direct");
    }

    @Test
    void ownThreadQueuesItsLineWithItsNameContextAndArguments() throws InterruptedException {
        block(LogQueue.SHARED);
        runOnOwnThread(() -> {
            MDC.put("order", "7");
            int[] changing = {1, 2};
            log.warn("{} of {}", "{}", changing, new IOException("cause"));
            changing[0] = 0;
        });
        assertThat(written).isEmpty();
        unblocked.complete(true);

        ILoggingEvent event = written.take();
        assertThat(event.getFormattedMessage()).isEqualTo("{} of [1, 2]");
        assertThat(event.getLevel()).isEqualTo(Level.WARN);
        assertThat(event.getThrowableProxy().getMessage()).isEqualTo("cause");
        assertThat(event.getThreadName()).isEqualTo("zab-test");
        assertThat(event.getMDCPropertyMap()).containsEntry("order", "7");
    }

    @Test
    void applicationsThreadQueuesItsLineUnderASharedLock() throws InterruptedException {
        block(LogQueue.SHARED);

        Pinned.runLocked(this, () -> log.info("platform"));
        Thread.startVirtualThread(() -> Pinned.runLocked(this, () -> log.info("virtual")))
                .join();

        assertThat(written).isEmpty();
        unblocked.complete(true);
        LogQueue.SHARED.flush(Duration.ofMinutes(1));
        assertThat(written).extracting(ILoggingEvent::getMessage).containsExactly("platform", "virtual");
    }

    @Test
    void fullQueueDropsAndCountsTheSurplusButTakesAnUrgentLineFirst() throws InterruptedException {
        String filler = "x".repeat((int) (LogQueue.BYTES_MAX / 8));
        block(LogQueue.SHARED);
        runOnOwnThread(() -> {
            IntStream.range(0, 20).forEach(i -> log.info("{} {}", i, filler));
            LogQueue.urgently(() -> log.error("fatal"));
        });
        unblocked.complete(true);

        assertThat(written.take().getMessage()).isEqualTo("fatal");
        for (int i = 0; i < 8; i++) {
            assertThat(written.take().getArgumentArray()[0]).isEqualTo(String.valueOf(i));
        }
        assertThat(written.take().getFormattedMessage()).startsWith("12 lines were dropped");
    }

    @Test
    void messagesOfAnExceptionAndItsCausesCountAgainstTheBound() throws InterruptedException {
        var large = new IllegalStateException("x".repeat((int) (LogQueue.BYTES_MAX / 8)));
        block(LogQueue.SHARED);
        runOnOwnThread(() -> IntStream.range(0, 20).forEach(_ -> log.warn("failed", new RuntimeException("", large))));
        unblocked.complete(true);
        LogQueue.SHARED.flush(Duration.ofMinutes(1));

        for (int i = 0; i < 8; i++) {
            assertThat(written.take().getMessage()).isEqualTo("failed");
        }
        assertThat(written.take().getFormattedMessage()).startsWith("12 lines were dropped");
    }

    @Test
    void urgentLineAlsoOvertakesInTheQueueBehindTheAppender() {
        var output = new LogQueue("zab-output");
        List<String> printed = new ArrayList<>();
        output.retain();
        block(output);
        output.add(1, 0, () -> printed.add("ordinary"));

        LogQueue.urgently(() -> LogQueue.SHARED.add(1, 0, () -> output.add(1, 0, () -> printed.add("urgent"))));
        LogQueue.SHARED.flush(Duration.ofMinutes(1));
        unblocked.complete(true);
        output.flush(Duration.ofMinutes(1));
        output.release();

        assertThat(printed).containsExactly("urgent", "ordinary");
    }

    @Test
    void flushOfABlockedQueueEndsAtItsDeadlineAndKeepsAnInterrupt() {
        block(LogQueue.SHARED);
        Thread.currentThread().interrupt();

        LogQueue.SHARED.flush(Duration.ofMillis(10));

        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void failingLineDoesNotStopLaterOnes() throws InterruptedException {
        LogQueue.SHARED.add(1, 0, () -> {
            throw new OutOfMemoryError("in an appender");
        });
        runOnOwnThread(() -> log.info("later"));

        assertThat(written.take().getMessage()).isEqualTo("later");
    }

    @Test
    void threadEndsAfterItsLastUserAndLine() throws InterruptedException {
        var queue = new LogQueue("zab-output");
        var writer = new CompletableFuture<Thread>();
        queue.retain();
        block(queue);
        queue.add(1, 0, () -> writer.complete(Thread.currentThread()));

        queue.release();
        unblocked.complete(true);
        writer.join().join();

        var next = new CompletableFuture<Thread>();
        queue.add(1, 0, () -> next.complete(Thread.currentThread()));
        assertThat(next).isCompletedWithValue(Thread.currentThread());
    }

    @Test
    void noLineIsLostWhileTheThreadStartsAndEnds() throws InterruptedException {
        var queue = new LogQueue("zab-output");
        var count = new AtomicInteger();
        for (int i = 0; i < 200; i++) {
            queue.retain();
            Thread releaser = Thread.ofPlatform().start(queue::release);
            IntStream.range(0, 50).forEach(_ -> queue.add(1, 0, count::incrementAndGet));
            releaser.join();
        }
        queue.flush(Duration.ofMinutes(1));

        assertThat(count).hasValue(200 * 50);
    }
}
