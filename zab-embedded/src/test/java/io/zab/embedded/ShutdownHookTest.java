package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.zab.Codec;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.WorkQueue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class ShutdownHookTest {
    private static final int STATUS = 42;
    private static final Duration DAY = Duration.ofDays(1);

    enum Program {
        EXITS_IN_A_JOB,
        EXITS_IN_A_HANDLER,
        AWAITS_ITS_WORK_IN_A_HOOK,
        ASKS_FOR_INTERRUPTS,
        SWITCHES_THE_HOOK_OFF,
        STARTS_A_NODE_DURING_SHUTDOWN;

        public static void main(String[] args) throws Exception {
            switch (valueOf(args[0])) {
                case EXITS_IN_A_JOB ->
                    Zab.inMemory()
                            .job(
                                    "once",
                                    Schedule.fixedDelay(DAY),
                                    JobOptions.defaults().stopTimeout(DAY))
                            .run(_ -> System.exit(STATUS));
                case EXITS_IN_A_HANDLER -> {
                    WorkQueue<String> queue = Zab.inMemory().queue("mail", Codec.strings());
                    queue.offer("exit").get();
                    queue.consume(1, ConsumerOptions.defaults().closeTimeout(DAY), _ -> System.exit(STATUS));
                }
                case AWAITS_ITS_WORK_IN_A_HOOK -> {
                    expectInterruptsByHook(Zab.inMemory(), 0);
                    return;
                }
                case ASKS_FOR_INTERRUPTS -> {
                    expectInterruptsByHook(Zab.inMemory().onShutdown(ShutdownAction.INTERRUPT), 2);
                    return;
                }
                case SWITCHES_THE_HOOK_OFF -> {
                    Zab zab = Zab.launch(
                            Map.of("ZAB_STANDALONE", "true", "ZAB_DATA_DIR", args[1], "ZAB_SHUTDOWN_HOOK", "off"),
                            _ -> {});
                    WorkQueue<String> queue = zab.queue("mail", Codec.strings());
                    Semaphore handled = new Semaphore(0);
                    queue.consume(1, _ -> handled.release());
                    atShutdown(() -> {
                        for (int i = 0; i < 10; i++) {
                            queue.offer("late").get();
                            handled.acquire();
                        }
                    });
                    return;
                }
                case STARTS_A_NODE_DURING_SHUTDOWN -> {
                    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                        Zab.inMemory().close();
                        Runtime.getRuntime().halt(STATUS);
                    }));
                    return;
                }
            }
            new CountDownLatch(1).await();
        }
    }

    /** Starts a job and a handler that only an interrupt ends. Closing must end those that zab's hook has left. */
    private static void expectInterruptsByHook(Zab zab, int expected) throws Exception {
        CountDownLatch began = new CountDownLatch(2);
        Semaphore interrupts = new Semaphore(0);
        Runnable work = () -> {
            began.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException _) {
                interrupts.release();
            }
        };
        zab.job("job", Schedule.fixedDelay(DAY), JobOptions.defaults().stopTimeout(Duration.ZERO))
                .run(_ -> work.run());
        WorkQueue<String> queue = zab.queue("mail", Codec.strings());
        queue.offer("first").get();
        queue.consume(2, ConsumerOptions.defaults().closeTimeout(Duration.ZERO), _ -> work.run());
        began.await();
        atShutdown(() -> {
            interrupts.acquire(expected);
            assertThat(interrupts.tryAcquire(500, TimeUnit.MILLISECONDS)).isFalse();
            awaitZabsHook();
            queue.offer("second").get();
            assertThat(queue.stats().get().ready()).isPositive();
            zab.close();
            interrupts.acquire(2 - expected);
        });
    }

    private static void awaitZabsHook() throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread instanceof ShutdownHook) {
                thread.join();
            }
        }
    }

    private static void atShutdown(Executable check) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            assertDoesNotThrow(check);
            Runtime.getRuntime().halt(STATUS);
        }));
    }

    @ParameterizedTest
    @EnumSource
    void programEndsWithItsOwnStatus(Program program, @TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        program.name(),
                        directory.resolve("data").toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(45, TimeUnit.SECONDS))
                    .as("the process has ended")
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(STATUS);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
