package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.WorkQueue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("integration")
class ShutdownHookTest {
    private static final int STATUS = 42;
    private static final Duration DAY = Duration.ofDays(1);

    enum Program {
        EXITS_IN_A_JOB,
        EXITS_IN_A_HANDLER,
        STARTS_A_NODE_DURING_SHUTDOWN;

        public static void main(String[] args) throws Exception {
            switch (valueOf(args[0])) {
                case EXITS_IN_A_JOB ->
                    Zab.inMemory()
                            .job(
                                    "once",
                                    Schedule.fixedDelay(DAY),
                                    JobOptions.defaults().stopTimeout(DAY))
                            .run(run -> System.exit(STATUS));
                case EXITS_IN_A_HANDLER -> {
                    WorkQueue<String> queue = Zab.inMemory().queue("mail", Codec.strings());
                    queue.offer("exit").get();
                    queue.consume(1, ConsumerOptions.defaults().closeTimeout(DAY), delivery -> System.exit(STATUS));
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
                        program.name())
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
