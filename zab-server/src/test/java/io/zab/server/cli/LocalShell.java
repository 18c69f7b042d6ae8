package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.json.JsonReader;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Runs command lines as the documentation writes them, in this JVM. It replaces the ports 74xx and 80xx with free ones,
 * and resolves paths against a directory.
 */
final class LocalShell implements AutoCloseable {
    private static final Pattern PORT = Pattern.compile("(?<=^|,|127\\.0\\.0\\.1:)(74|80)[0-9]{2}(?=,|$)");
    private static final List<String> PATH_OPTIONS = List.of(
            "--data",
            "--out",
            "--from",
            "--shared-key",
            "--ownership-log",
            "--http-cert",
            "--http-key",
            "--http-tokens",
            "--client-tokens",
            "--ca-file",
            "--token-file");

    private final Path directory;
    private final Deque<Integer> freePorts = new ArrayDeque<>(FreePorts.ports(30));
    private final Map<Integer, Integer> ports = new HashMap<>();
    private final List<CommandRun> started = new ArrayList<>();
    private final Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();

    LocalShell(Path directory) throws IOException {
        this.directory = directory;
    }

    int port(int documented) {
        return ports.computeIfAbsent(documented, _ -> freePorts.remove());
    }

    /** Starts a node and waits until it serves HTTP. */
    CommandRun node(String options) {
        return start("node " + options, "://");
    }

    /** Starts a command that runs a node, and waits until it has printed {@code text}. */
    CommandRun start(String line, String text) {
        CommandRun node = new CommandRun(words(line));
        started.add(node);
        RawClient.await(
                "the start of " + line, () -> node.hasEnded() || node.out().contains(text));
        assertThat(node.hasEnded()).as(node::err).isFalse();
        return node;
    }

    /** Runs a command and checks its exit status. */
    CommandRun run(int status, String line) throws Exception {
        return CommandRun.expect(status, (Object[]) words(line));
    }

    /** Starts a command that is never repeated, whatever its outcome. */
    CommandRun runOnce(String line) {
        return new CommandRun(words(line));
    }

    /** Runs a client command with a generous timeout, and returns its JSON result. */
    Map<String, Object> json(String line) throws Exception {
        return JsonReader.parseObject(run(0, line + " --json --timeout 60000").out());
    }

    /** Runs {@code zab} commands, which must succeed. A line that ends with an ampersand starts a node. */
    void script(List<String> lines) throws Exception {
        for (String line : lines) {
            String command = line.replaceFirst("^zab ", "");
            if (command.endsWith(" &")) {
                start(command.replaceFirst(" &$", ""), "://");
            } else {
                run(0, command);
            }
        }
    }

    private String[] words(String line) {
        String[] words = line.split(" +");
        for (int i = 1; i < words.length; i++) {
            words[i] = PATH_OPTIONS.contains(words[i - 1]) && !words[0].equals("repair")
                    ? directory.resolve(words[i]).toString()
                    : PORT.matcher(words[i]).replaceAll(match -> "" + port(Integer.parseInt(match.group())));
        }
        return words;
    }

    /** Stops all nodes that still run. */
    void stopAll() throws Exception {
        for (CommandRun run : started) {
            run.stop();
        }
        started.clear();
    }

    @Override
    public void close() throws Exception {
        try {
            stopAll();
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(handler);
        }
    }
}
