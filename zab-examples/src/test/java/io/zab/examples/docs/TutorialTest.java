package io.zab.examples.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.tools.machine.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the tutorial's classes from its page, and follows its steps on three processes. */
@Tag("long")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TutorialTest {
    private static final Path PAGE = Path.of("../docs/tutorial.md");
    private static final Pattern JAVA = Pattern.compile("```java\\R(.*?class (\\w+).*?)```", Pattern.DOTALL);
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private final Map<Integer, Process> nodes = new ConcurrentHashMap<>();
    private final StringBuilder output = new StringBuilder();

    @TempDir
    Path directory;

    @AfterEach
    void killAll() throws InterruptedException {
        for (int id : nodes.keySet()) {
            kill(id);
        }
    }

    @Test
    void dependenciesOnZabAreThoseOfTheReadme() throws IOException {
        assertThat(Files.readAllLines(PAGE).stream()
                        .filter(line -> line.contains("<groupId>io.zab<"))
                        .map(String::strip))
                .isNotEmpty()
                .isSubsetOf(Files.readAllLines(Path.of("../README.md")));
    }

    @Test
    void bookingsSurviveTheLossOfTheLeaderAndOfTheQuorum() throws Exception {
        compilePage();
        String peers = "1=127.0.0.1:%d,2=127.0.0.1:%d,3=127.0.0.1:%d"
                .formatted(FreePorts.find(3).toArray());
        for (int id = 1; id <= 3; id++) {
            start(id, peers);
        }
        assertThat(ask(1, "book A1 ann")).isEqualTo("1");
        assertThat(ask(2, "book A1 bob")).isEqualTo("io.zab.CommandRejectedException: A1 belongs to ann");
        assertThat(ask(3, "list")).isEqualTo("{A1=ann}");

        int leader = 1;
        while (!ask(leader, "role").equals("LEADING")) {
            leader = leader % 3 + 1;
        }
        int survivor = leader % 3 + 1;
        kill(leader);
        assertThat(ask(survivor, "book A2 bob")).isEqualTo("2");
        start(leader, peers);
        assertThat(ask(leader, "list")).isEqualTo("{A1=ann, A2=bob}");

        kill(leader);
        kill(survivor % 3 + 1);
        assertThat(ask(survivor, "list")).contains("DeadlinePassedException");
        assertThat(ask(survivor, "book A3 eve")).contains("DeadlinePassedException");
        assertThat(ask(survivor, "local")).isEqualTo("{A1=ann, A2=bob}");

        start(leader, peers);
        assertThat(ask(leader, "book A3 eve")).isEqualTo("3");
    }

    private void compilePage() throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH));
        for (Matcher source = JAVA.matcher(Files.readString(PAGE)); source.find(); ) {
            Path file = Files.writeString(directory.resolve(source.group(2) + ".java"), source.group(1));
            arguments.add(file.toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }

    private void start(int id, String peers) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = directory + File.pathSeparator + CLASS_PATH;
        var builder = new ProcessBuilder(
                java, "-XX:TieredStopAtLevel=1", "-cp", classPath, "SeatsNode", String.valueOf(id), peers);
        nodes.put(
                id,
                builder.directory(directory.toFile()).redirectErrorStream(true).start());
    }

    private void kill(int id) throws InterruptedException {
        assertThat(nodes.get(id).destroyForcibly().waitFor(2, TimeUnit.MINUTES)).isTrue();
    }

    private String ask(int id, String command) throws IOException {
        nodes.get(id).outputWriter(UTF_8).append(command).append('\n').flush();
        while (true) {
            String line = nodes.get(id).inputReader(UTF_8).readLine();
            assertThat(line)
                    .as("the answer of node %d; output:%n%s", id, output)
                    .isNotNull();
            output.append(id + ": " + line + "\n");
            if (line.startsWith("> ")) {
                return line.substring(2);
            }
        }
    }
}
