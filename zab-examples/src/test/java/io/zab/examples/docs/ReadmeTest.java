package io.zab.examples.docs;

import static io.zab.server.ChildJvm.JAVA;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.Zab;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.recipes.job.Schedule;
import io.zab.server.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs that the README shows or quotes, and the observer of docs/operate/scale-out.md. */
@Timeout(120)
@Tag("integration")
class ReadmeTest {
    /** Has the shape of {@link FirstService}, with a run that has its work ahead when the JVM begins to shut down. */
    public static final class BusyService {
        public static void main(String[] args) throws Exception {
            CountDownLatch terminated = new CountDownLatch(1);
            Runtime.getRuntime().addShutdownHook(new Thread(terminated::countDown));
            try (Zab zab = Zab.standalone(Path.of("zab-data"))) {
                zab.job("report", Schedule.every(Duration.ofSeconds(1))).run(_ -> {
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

    private static Process start(Class<?> program, Path directory, String... arguments) throws IOException {
        return ChildJvm.builder(List.of("-XX:TieredStopAtLevel=1"), program, List.of(arguments))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
    }

    private static Optional<String> nextTotal(Process node) {
        return node.inputReader()
                .lines()
                .filter(line -> line.startsWith("total "))
                .findFirst();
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
    void seatStaysTakenInTheNextRun(@TempDir Path directory) throws Exception {
        assertThat(book(directory, "A1", "ann")).contains("Seats[guests={A1=ann}]");
        assertThat(book(directory, "A1", "bob")).contains("A1 is taken");
        assertThat(book(directory, "A2", "bob")).contains("Seats[guests={A1=ann, A2=bob}]");
    }

    /** Runs the README's first example from its source, and returns the output. */
    private static String book(Path directory, String seat, String guest) throws Exception {
        String source = Files.readString(Path.of("../README.md")).split("```java\\R|```", 3)[1];
        Files.writeString(directory.resolve("Seats.java"), source);
        Process process = new ProcessBuilder(
                        JAVA, "-XX:TieredStopAtLevel=1", "-cp", SeatsProcesses.CLASS_PATH, "Seats.java", seat, guest)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            return out.readAllAsString();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void visitsCountsOnThreeVotersAndAnObserver(@TempDir Path directory) throws Exception {
        List<Integer> ports = FreePorts.find(3);
        String peers = "1=localhost:" + ports.get(0) + ",2=localhost:" + ports.get(1) + ",3=localhost:" + ports.get(2);
        List<Process> nodes = new ArrayList<>();
        try {
            for (int id = 1; id <= 3; id++) {
                nodes.add(start(Visits.class, directory, String.valueOf(id), peers));
            }
            for (int i = 0; i < 3; i++) {
                Process node = nodes.get(i);
                node.outputWriter().append('\n').flush();
                assertThat(nextTotal(node)).contains("total " + (i + 1));
            }

            Process observer = start(VisitsObserver.class, directory, peers);
            nodes.add(observer);
            assertThat(nextTotal(observer)).contains("total 4");
        } finally {
            for (Process node : nodes) {
                node.destroyForcibly().waitFor();
            }
        }
    }
}
