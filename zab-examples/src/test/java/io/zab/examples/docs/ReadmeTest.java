package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.job.Schedule;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples in the README. */
@Timeout(120)
@Tag("integration")
class ReadmeTest {
    /** Has the shape of the README's program, with a run that has its work ahead when the JVM begins to shut down. */
    public static final class BusyService {
        public static void main(String[] args) throws Exception {
            CountDownLatch terminated = new CountDownLatch(1);
            Runtime.getRuntime().addShutdownHook(new Thread(terminated::countDown));
            try (Zab zab = Zab.standalone(Path.of("zab-data"))) {
                zab.job("report", Schedule.every(Duration.ofSeconds(1))).run(run -> {
                    System.out.println("started");
                    terminated.await();
                    for (int row = 0; row < 20; row++) {
                        zab.counter("rows").addAndGet(1).get();
                    }
                    System.out.println("finished");
                });
                System.in.read();
            }
        }
    }

    private static Process start(Class<?> program, Path directory) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.getName())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGTERM")
    void runFinishesOnSigterm(@TempDir Path directory) throws Exception {
        Process process = start(BusyService.class, directory);
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            assertThat(out.lines().anyMatch("started"::equals)).isTrue();

            // Process.destroy would also close the program's input.
            process.toHandle().destroy();

            assertThat(out.lines()).contains("finished");
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void firstServiceLocksRunsItsJobConsumesAndEndsOnEnter(@TempDir Path directory) throws Exception {
        Process process = start(FirstService.class, directory);
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            List<String> lines = out.lines()
                    .filter(line -> line.startsWith("billing with token ") || line.startsWith("sending report of "))
                    .limit(3)
                    .toList();
            assertThat(lines)
                    .hasSize(3)
                    .doesNotHaveDuplicates()
                    .first()
                    .asString()
                    .startsWith("billing");

            process.getOutputStream().write('\n');
            process.getOutputStream().flush();

            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    @ZabCluster
    void lockMovesWhenItsHolderIsKilled(TestCluster<Coordination> cluster) throws Exception {
        Hold first = cluster.get(1).lock("billing").acquireBlocking();
        cluster.kill(1);
        Hold second = cluster.get(2).lock("billing").acquireBlocking();
        assertThat(second.token()).isGreaterThan(first.token());
    }
}
