package io.zab.examples.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.tools.machine.FreePorts;
import io.zab.transport.netty.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies {@link Billing} from the tutorial into a file, and runs it in three processes as the tutorial does. */
@Tag("long")
class TutorialTest {
    private static final Pattern JAVA = Pattern.compile("```java\\R(.*?)```", Pattern.DOTALL);
    private static final Pattern BILLING = Pattern.compile("Billing with token (\\d+)");
    private static final long DEADLINE_SECONDS = 120;

    private record Turn(Process process, long token) {}

    private final List<Process> processes = new ArrayList<>();
    private final BlockingQueue<Turn> turns = new LinkedBlockingQueue<>();
    private final StringBuffer output = new StringBuffer();

    @TempDir
    Path directory;

    @AfterEach
    void killAll() throws InterruptedException {
        for (Process process : processes) {
            assertThat(process.destroyForcibly().waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
        }
    }

    @Test
    void lockMovesWhenItsHolderReleasesItOrIsKilled() throws Exception {
        Matcher program = JAVA.matcher(Files.readString(Path.of("../docs/tutorial.md")));
        assertThat(program.find()).isTrue();
        Files.writeString(directory.resolve("Billing.java"), program.group(1));
        Tls.createSharedKey(directory.resolve("cluster.key"));
        String peers = "1=127.0.0.1:%d,2=127.0.0.1:%d,3=127.0.0.1:%d"
                .formatted(FreePorts.find(3).toArray());
        for (int id = 1; id <= 3; id++) {
            start(id, peers);
        }

        Turn first = nextTurn();
        first.process().getOutputStream().write('\n');
        first.process().getOutputStream().flush();
        Turn second = nextTurn();
        second.process().destroyForcibly();
        Turn third = nextTurn();

        assertThat(second.token()).isGreaterThan(first.token());
        assertThat(third.token()).isGreaterThan(second.token());
        assertThat(third.process()).isNotSameAs(second.process());
    }

    private void start(int id, String peers) throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "Billing.java",
                        String.valueOf(id),
                        peers)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        processes.add(process);
        Thread reader = new Thread(() -> readTurns(id, process), "billing-" + id);
        reader.setDaemon(true);
        reader.start();
    }

    private void readTurns(int id, Process process) {
        try (var lines = process.inputReader(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.append(id + ": " + line + "\n");
                Matcher billing = BILLING.matcher(line);
                if (billing.find()) {
                    turns.add(new Turn(process, Long.parseLong(billing.group(1))));
                }
            }
        } catch (IOException e) {
            output.append(id + ": " + e + "\n"); // Killing a process closes its output.
        }
    }

    private Turn nextTurn() throws InterruptedException {
        Turn turn = turns.poll(DEADLINE_SECONDS, TimeUnit.SECONDS);
        assertThat(turn).as("a process gets the lock; output:%n%s", output).isNotNull();
        return turn;
    }
}
