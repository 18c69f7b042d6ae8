package io.zab.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

@Timeout(60)
class LogRelayTest {
    private final Logger log = RelayedLogger.of(LogRelayTest.class);
    private final ch.qos.logback.classic.Logger target =
            (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(LogRelayTest.class);
    private final ReentrantLock appenderLock = new ReentrantLock();
    private final BlockingQueue<ILoggingEvent> written = new LinkedBlockingQueue<>();

    /** How long the appender waits for each line, as one that sends it to a server does. */
    private volatile long lineMillis;

    @BeforeEach
    void start() {
        var appender = new UnsynchronizedAppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                appenderLock.lock();
                try {
                    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(lineMillis);
                    while (until - System.nanoTime() > 0) {
                        LockSupport.parkNanos(until - System.nanoTime());
                    }
                    event.prepareForDeferredProcessing();
                    written.add(event);
                } finally {
                    appenderLock.unlock();
                }
            }
        };
        appender.start();
        target.setLevel(Level.INFO);
        target.setAdditive(false);
        target.addAppender(appender);
        LogRelay.retain();
    }

    @AfterEach
    void stop() {
        LogRelay.release();
        target.detachAndStopAllAppenders();
    }

    @Test
    void lineIsWrittenBeforeTheCallReturnsWithTheCallersThreadAndContext() {
        Thread.currentThread().interrupt();
        try (var _ = MDC.putCloseable("order", "7")) {
            log.warn("{} of {}", "{}", new int[] {1, 2}, new IOException("cause"));
        }

        assertThat(Thread.interrupted()).isTrue();
        ILoggingEvent event = written.remove();
        assertThat(event.getFormattedMessage()).isEqualTo("{} of [1, 2]");
        assertThat(event.getLevel()).isEqualTo(Level.WARN);
        assertThat(event.getThrowableProxy().getMessage()).isEqualTo("cause");
        assertThat(event.getThreadName()).isEqualTo(Thread.currentThread().getName());
        assertThat(event.getMDCPropertyMap()).containsEntry("order", "7");
    }

    @Test
    void lastUserWaitsForASlowAppender() {
        assumeTrue(
                Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().endsWith("protocol")),
                "another test's node still uses the relay");
        lineMillis = 100;
        for (int i = 0; i < 20; i++) {
            log.info("line {}", i);
        }

        LogRelay.release();
        int atTheEnd = written.size();
        LogRelay.retain();

        assertThat(atTheEnd).isEqualTo(20);
    }

    @Test
    void auditLineWaitsForASlowAppenderThatOtherCallersHaveLeft() {
        lineMillis = 100;
        log.info("ordinary");

        RelayedLogger.forAudit(target.getName()).info("audited");

        assertThat(written).extracting(ILoggingEvent::getMessage).containsExactly("ordinary", "audited");
    }

    @Test
    void auditLineLeavesAStuckAppender() throws InterruptedException {
        appenderLock.lock();
        try {
            RelayedLogger.forAudit(target.getName()).info("audited");
            assertThat(written).isEmpty();
        } finally {
            appenderLock.unlock();
        }

        assertThat(written.take().getMessage()).isEqualTo("audited");
    }

    @Test
    void callerLeavesAStuckAppenderUntilTheQueueIsFullAndNoLineIsLost() throws InterruptedException {
        StringBuilder changing = new StringBuilder();
        Thread caller = Thread.ofPlatform().unstarted(() -> {
            for (int i = 0; i < LogRelay.LINES_MAX; i++) {
                log.info("{}", changing.replace(0, changing.length(), "line " + i));
            }
        });
        Thread surplus = Thread.ofPlatform().unstarted(() -> log.info("line {}", LogRelay.LINES_MAX));
        appenderLock.lock();
        try {
            caller.start();
            caller.join();
            surplus.start();
            while (!List.of(Thread.State.TIMED_WAITING, Thread.State.TERMINATED).contains(surplus.getState())) {
                Thread.yield();
            }
            assertThat(surplus.isAlive()).isTrue();
        } finally {
            appenderLock.unlock();
        }

        for (int i = 0; i <= LogRelay.LINES_MAX; i++) {
            assertThat(written.take().getFormattedMessage()).isEqualTo("line " + i);
        }
    }
}
