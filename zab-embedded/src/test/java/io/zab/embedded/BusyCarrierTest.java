package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.zab.Codec;
import io.zab.OverloadedException;
import io.zab.recipes.Hold;
import io.zab.recipes.Limits;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.internal.process.Engine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** In a JVM whose only carrier computes, zab's threads and platform callers wait for no virtual thread. */
@Tag("integration")
class BusyCarrierTest {
    private static final long LIMIT_SECONDS = 20;

    enum Scenario {
        CALLS_ON_A_NODE,
        CALLS_ON_A_CLIENT,
        WRITERS_THAT_WAIT_FOR_PERMITS,
        MORE_REQUESTS_THAN_THE_LIMIT,
        APPENDER_WHOSE_LOCK_IS_STUCK;

        public static void main(String[] arguments) {
            try {
                switch (valueOf(arguments[0])) {
                    case CALLS_ON_A_NODE -> checkCalls(Zab.inMemory());
                    case CALLS_ON_A_CLIENT ->
                        checkCalls(Zab.start(TestServer.start().clientProperties("shop")));
                    case WRITERS_THAT_WAIT_FOR_PERMITS -> checkWriters();
                    case MORE_REQUESTS_THAN_THE_LIMIT -> checkSurplus();
                    case APPENDER_WHOSE_LOCK_IS_STUCK -> checkAppender();
                }
                Runtime.getRuntime().halt(0);
            } catch (Throwable failure) {
                failure.printStackTrace();
                Runtime.getRuntime().halt(1);
            }
        }
    }

    /** Occupies the carrier as soon as it is free. */
    private static final class Computation implements AutoCloseable {
        private volatile boolean ended;
        private final CountDownLatch begun = new CountDownLatch(1);

        Computation() {
            Thread.startVirtualThread(() -> {
                begun.countDown();
                while (!ended) {
                    Thread.onSpinWait();
                }
            });
        }

        @Override
        public void close() {
            ended = true;
        }
    }

    private static final class Ignoring implements Watcher {
        @Override
        public void onReset(List<Entry> entries) {}

        @Override
        public void onChanges(List<Change> changes) {}
    }

    @ParameterizedTest
    @EnumSource
    void platformThreadsMakeProgress(Scenario scenario, @TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.virtualThreadScheduler.parallelism=1",
                        "-Djdk.virtualThreadScheduler.maxPoolSize=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Scenario.class.getName(),
                        scenario.name())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(6 * LIMIT_SECONDS, TimeUnit.SECONDS))
                    .as("the process has ended")
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** Each call finds the recipes' monitor taken, as by the apply thread, and a platform caller queues behind it. */
    private static void checkCalls(Zab zab) throws Exception {
        Hold hold = zab.lock("held").acquireBlocking();
        var watch = zab.config().watch("a/", new Ignoring());
        var registration = zab.config().register("b/1", new byte[0]);
        var queue = zab.queue("calls", Codec.longs());
        Map<String, Runnable> calls = new LinkedHashMap<>();
        calls.put("acquire", () -> zab.lock("other").acquire().join());
        calls.put("lost", () -> hold.lost().isDone());
        calls.put("release", hold::close);
        calls.put("watch", () -> zab.config().watch("c/", new Ignoring()));
        calls.put("close a watch", watch::close);
        calls.put("register", () -> zab.config().register("b/2", new byte[0]));
        calls.put("close a registration", registration::close);
        calls.put("consume", () -> queue.consume(1, _ -> {}));
        calls.put("run for election", () -> zab.election("primary").run(_ -> Thread.sleep(Long.MAX_VALUE)));

        Object monitor = Engine.of(zab.coordination()).process();
        for (var call : calls.entrySet()) {
            var virtualCall = new FutureTask<>(call.getValue(), true);
            Computation computation;
            FutureTask<?> platformCall;
            synchronized (monitor) {
                awaitBlocked(Thread.startVirtualThread(virtualCall));
                computation = new Computation();
                platformCall = startOnPlatform(
                        () -> zab.lock("probe").acquireBlocking().release().get());
            }
            try (computation) {
                await(platformCall, "a lock behind the call \"" + call.getKey() + "\"");
            }
            await(virtualCall, call.getKey());
        }
    }

    /** Virtual writers wait for permits, and have no carrier when those become free. */
    private static void checkWriters() throws Exception {
        Zab zab = Zab.inMemory(node -> node.outstandingMax(8, 8 << 20).waitForRoom(true));
        var counter = zab.counter("visits");
        counter.addAndGet(1).get();
        List<Thread> writers = new ArrayList<>();
        Computation computation;
        FutureTask<?> platformWrite;
        synchronized (Engine.of(zab.coordination()).process()) {
            for (int i = 0; i < 32; i++) {
                writers.add(Thread.startVirtualThread(() -> counter.addAndGet(1).join()));
            }
            writers.forEach(BusyCarrierTest::awaitBlocked);
            computation = new Computation();
            computation.begun.await();
            platformWrite = startOnPlatform(() -> counter.addAndGet(1).get());
        }
        try (computation) {
            await(platformWrite, "a write behind virtual writers");
            await(startOnPlatform(() -> counter.addAndGet(1).get()), "the next write");
        }
    }

    /** The surplus is refused while the requests before it still wait for the monitor. */
    private static void checkSurplus() throws Exception {
        Zab zab = Zab.inMemory();
        var lock = zab.lock("order");
        var surplus = new FutureTask<>(
                () -> assertThatThrownBy(() -> lock.acquire().join()).hasCauseInstanceOf(OverloadedException.class));
        // This lets the virtual threads wait without the carrier.
        Engine.of(zab.coordination()).process().runLockedForLong(() -> {
            for (int i = 0; i <= Limits.CLAIMS_PER_SESSION; i++) {
                Thread.startVirtualThread(() -> lock.acquire().isDone());
            }
            Thread.startVirtualThread(surplus);
            await(surplus, "the refusal");
        });
    }

    /** The timer thread logs the end of a hold under the monitor. The test holds the lock in place of a virtual thread. */
    private static void checkAppender() throws Exception {
        Zab zab = Zab.inMemory();
        var lock = new ReentrantLock();
        var written = new CountDownLatch(1);
        var appender = new UnsynchronizedAppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                lock.lock();
                try {
                    written.countDown();
                } finally {
                    lock.unlock();
                }
            }
        };
        appender.start();
        var logger = (Logger) LoggerFactory.getLogger("io.zab.recipes.Coordination");
        logger.setLevel(Level.WARN);
        logger.addAppender(appender);

        var report = zab.lock("report");
        lock.lock();
        try {
            var _ = report.withMaxHoldTime(Duration.ofSeconds(3)).acquire();
            await(startOnPlatform(report::acquireBlocking), "the lock after its first hold has ended");
        } finally {
            lock.unlock();
        }
        assertThat(written.await(LIMIT_SECONDS, TimeUnit.SECONDS))
                .as("the line is written later")
                .isTrue();
    }

    private static FutureTask<?> startOnPlatform(Callable<?> call) {
        var result = new FutureTask<>(call);
        awaitBlocked(Thread.ofPlatform().daemon().start(result));
        return result;
    }

    private static void awaitBlocked(Thread thread) {
        while (thread.getState() == Thread.State.RUNNABLE) {
            Thread.yield();
        }
    }

    private static void await(FutureTask<?> result, String what) throws InterruptedException, ExecutionException {
        try {
            result.get(LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError("Still waiting for " + what, e);
        }
    }
}
