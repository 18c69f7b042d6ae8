package io.zab.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.program.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the example jar adds to the server's command line. */
@Tag("integration")
class MainTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @ParameterizedTest
    @ValueSource(strings = {"demo", "bench", "node"})
    void commandPrintsHelpWithTheNameOfThisJar(String command) {
        assertThat(run(command, "--help")).isZero();
        assertThat(out())
                .contains("Usage: java -jar zab-examples.jar " + command)
                .contains("--json");
        assertThat(err()).isEmpty();
    }

    @Test
    void helpListsTheToolsBeforeTheServersCommands() {
        assertThat(run("--help")).isZero();
        assertThat(out()).containsSubsequence("  demo ", "  bench ", "Run a cluster:", "  node ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "demo --nodes 2",
                "demo --kills -1",
                "demo --port 8080",
                "demo --web --kills 1",
                "demo --web --port 70000",
                "demo --web --seconds 0",
                "demo --pauses -1",
                "demo --pauses 1 --rolling-restarts 1",
                "bench --outstanding 0",
                "bench --payload 0",
            })
    void usageErrorIsExplainedWithoutAStackTrace(String arguments) {
        assertThat(run(arguments.split(" "))).isEqualTo(2);
        assertThat(err()).isNotBlank().contains("--help").doesNotContain("\tat ");
        assertThat(out()).isEmpty();
    }

    @Test
    void serverTourUsesOnlyExistingCommandsAndOptions() throws IOException {
        List<String> commands = Files.readString(Path.of("README.md"))
                .lines()
                .filter(line -> line.startsWith("zab "))
                .map(line -> line.replaceFirst("zab ", "").replace("\"", ""))
                .toList();
        assertThat(commands).hasSizeGreaterThan(5);
        for (String command : commands) {
            assertThat(run((command + " --help").split(" ")))
                    .as(command + ": " + err())
                    .isZero();
        }
    }

    private int run(String... arguments) {
        out.reset();
        err.reset();
        return Main.run(
                new Terminal(
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8)),
                arguments);
    }

    private String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String err() {
        return err.toString(StandardCharsets.UTF_8);
    }
}
