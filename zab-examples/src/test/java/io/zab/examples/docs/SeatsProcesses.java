package io.zab.examples.docs;

import static io.zab.server.ChildJvm.JAVA;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** Compiles the classes of the manual's services for seats, and runs their nodes as processes. */
final class SeatsProcesses {
    static final Path TUTORIAL = Path.of("../docs/tutorial.md");
    static final Path STATE_MACHINE = Path.of("../docs/develop/build-a-service.md");

    /** A service with {@code Zab} around that page's state machine. */
    static final Path STATE_MACHINE_SERVICE = Path.of("src/test/java/io/zab/examples/docs/SeatsService.java");

    static final String CLASS_PATH = System.getProperty("java.class.path");

    /** Only a whole file begins with imports. */
    private static final Pattern FILE = Pattern.compile("(?ms)^import .*?^(?:class|record) (\\w+).*?^}$");

    final Map<Integer, Process> nodes = new ConcurrentHashMap<>();

    private final StringBuilder output = new StringBuilder();
    private final Path directory;

    SeatsProcesses(Path directory) {
        this.directory = directory;
    }

    /** Compiles the classes of pages or sources into a folder, and returns the class path that runs them. */
    String compile(String folder, String libraries, UnaryOperator<String> edit, Path... pages) throws IOException {
        Path classes = Files.createDirectories(directory.resolve(folder));
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-cp", libraries + File.pathSeparator + CLASS_PATH));
        for (Path page : pages) {
            for (Matcher source = FILE.matcher(Files.readString(page)); source.find(); ) {
                arguments.add(Files.writeString(classes.resolve(source.group(1) + ".java"), edit.apply(source.group()))
                        .toString());
            }
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return classes + File.pathSeparator + libraries;
    }

    /** Returns an edit that puts {@link UntaggedSeats} in place of the manual's state machine. */
    static UnaryOperator<String> untaggedSeats() throws IOException {
        String untagged = Files.readString(Path.of("src/test/java/io/zab/examples/docs/UntaggedSeats.java"))
                .replaceFirst("package .*;", "")
                .replace("UntaggedSeats", "Seats");
        return source -> source.contains("class Seats ") ? untagged : source.replace("Seats.Command", "Seats.Book");
    }

    /** Starts {@code SeatsNode}. */
    void start(String classPath, int id, String peers) throws IOException {
        var builder = new ProcessBuilder(
                JAVA, "-XX:TieredStopAtLevel=1", "-cp", classPath, "SeatsNode", String.valueOf(id), peers);
        nodes.put(
                id,
                builder.directory(directory.toFile()).redirectErrorStream(true).start());
    }

    void kill(int id) throws InterruptedException {
        assertThat(nodes.get(id).destroyForcibly().waitFor(2, TimeUnit.MINUTES)).isTrue();
    }

    void killAll() throws InterruptedException {
        for (int id : nodes.keySet()) {
            kill(id);
        }
    }

    /** Types a command at a {@code SeatsNode}, and returns its answer. */
    String ask(int id, String command) throws IOException {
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
