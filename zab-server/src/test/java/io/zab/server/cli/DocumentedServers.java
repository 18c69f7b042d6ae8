package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.http.RawClient;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The manual's machines zab-1 to zab-6, in this JVM. Each starts with the sample configuration. A {@code properties}
 * block edits it on the machines that its first line names, and a {@code console} block has commands and their output.
 */
final class DocumentedServers implements AutoCloseable {
    private static final int MACHINES = 6;
    private static final Pattern BLOCK = Pattern.compile("(?s)```(?:console|properties\n# /etc/zab/(.*?))\n(.*?)```");
    private static final Pattern COMMAND =
            Pattern.compile("(?m)^(?:zab-(\\d))?\\$ (?:sudo )?(.*)\n((?:(?!\\S*\\$ ).*\n)*)");

    /** These commands change nothing, so they are repeated until the cluster has reached the documented state. */
    private static final Pattern QUERY =
            Pattern.compile("zab (members|status|compare|job (list|status).*)|curl -s \\S+|grep .*");

    private final Path directory;
    private final LocalShell shell;
    private final Map<Integer, String> edits = new HashMap<>();
    private final Map<Integer, CommandRun> running = new HashMap<>();
    private final DocumentedOutput outputs = new DocumentedOutput();
    private final List<String> differences = new ArrayList<>();

    DocumentedServers(Path directory) throws Exception {
        this.directory = directory;
        shell = new LocalShell(directory);
        shell.run(0, "keygen --out zab.key");
    }

    void followPage(String page) throws Exception {
        follow(read(page));
    }

    void followSection(String page, String heading) throws Exception {
        follow(between(read(page) + "\n## ", "\n## " + heading + "\n", "\n## "));
    }

    /** Runs the commands that a page shows for zab-1 between two texts on the given machine. */
    void followOn(int id, String page, String opening, String closing) throws Exception {
        follow(between(read(page), opening, closing).replace("zab-1$", "zab-" + id + "$"));
    }

    private void follow(String text) throws Exception {
        assertThat(text).containsPattern(BLOCK);
        for (MatchResult block : BLOCK.matcher(text).results().toList()) {
            if (block.group(1) != null) {
                block.group(1).chars().filter(Character::isDigit).forEach(id -> edit(id - '0', block.group(2)));
            }
            for (MatchResult step : COMMAND.matcher(block.group(2)).results().toList()) {
                expect(step.group(1) == null ? 1 : Integer.parseInt(step.group(1)), step.group(2), step.group(3));
            }
        }
    }

    /** Compares the page's output for the command that ends with {@code ending} with that of the caller's own run. */
    static void assertPageShows(String page, String ending, String actual) throws IOException {
        String documented = between(read(page), ending + "\n", "```");
        assertThat(actual).matches(output -> new DocumentedOutput().matches(documented, output), documented);
    }

    void edit(int id, String lines) {
        edits.merge(id, lines + "\n", String::concat);
    }

    /** Returns the first properties on a page, for a service that joins these servers. */
    Properties serviceSettings(String page) throws IOException {
        Properties settings = new Properties();
        settings.load(new StringReader(localize(0, between(read(page), "```properties", "```"))));
        return settings;
    }

    /** Runs a command on a machine. {@link #close} reports all outputs that differed. */
    void expect(int id, String command, String documented) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(differences.isEmpty() ? 60 : 5);
        while (true) {
            String actual = run(id, outputs.withActualValues(command));
            for (Map.Entry<String, String> name : localNames(id).entrySet()) {
                actual = actual.replace(name.getValue(), name.getKey());
            }
            actual = actual.replace(directory + "/", "");
            if (outputs.matches(documented, actual)) {
                return;
            }
            if (!QUERY.matcher(command).matches() || System.nanoTime() - deadline > 0) {
                differences.add("\n$ " + command + "\n" + actual + "\nThe manual shows:\n" + documented);
                return;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }

    private String run(int id, String command) throws Exception {
        List<String> words = List.of(localize(id, command).split(" "));
        switch (words.get(0)) {
            case "zab" -> {
                boolean offline = List.of("check-backup", "salvage", "restore").contains(words.get(1));
                String server = offline ? "" : " --timeout 60000 --server 808" + id;
                return shell.run(0, String.join(" ", words.subList(1, words.size())) + server)
                        .out();
            }
            case "curl" -> {
                return curl(id, words);
            }
            case "grep" -> {
                return execute(words);
            }
            case "systemctl" -> systemctl(id, words.get(1));
            case "mv" -> Files.move(Path.of(words.get(1)), Path.of(words.get(2)));
            case "chown" -> assertThat(Path.of(words.get(words.size() - 1))).exists();
            default -> throw new AssertionError("Cannot run " + command);
        }
        return "";
    }

    private String execute(List<String> words) throws Exception {
        Process process = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            process.destroyForcibly();
        }
    }

    private String curl(int id, List<String> words) throws IOException {
        String method = words.contains("-X") ? words.get(words.indexOf("-X") + 1) : "GET";
        String body = words.contains("-d") ? words.get(words.indexOf("-d") + 1) : "";
        String path = words.get(words.size() - 1).replaceFirst("http://[^/]+", "");
        try (RawClient client = new RawClient(shell.port(8080 + id))) {
            return client.head(method + " " + path, "Content-Length: " + body.length())
                    .write(body)
                    .read()
                    .body();
        }
    }

    void systemctl(int id, String verb) throws Exception {
        if (!verb.equals("start") && running.containsKey(id)) {
            running.remove(id).stop();
        }
        if (verb.endsWith("start")) {
            // The long timeouts keep a stall of the test from causing an election.
            String settings = Files.readString(Path.of("src/dist/conf/zab.properties"))
                    + "zab.transport.bind-host=127.0.0.1\nzab.timeouts.follower=5s\nzab.timeouts.leader=4500ms\n"
                    + "zab.id=" + id + "\n" + edits.get(id);
            // An operator replaces the line of a key that the file already has.
            Map<String, String> lines = new LinkedHashMap<>();
            localize(id, settings).lines().forEach(line -> lines.put(line.split("=", 2)[0], line));
            Path file = Files.write(directory.resolve(id + ".properties"), lines.values());
            running.put(id, shell.start("start --config " + file, "://"));
        }
    }

    private String localize(int id, String documented) {
        String text = documented;
        for (Map.Entry<String, String> name : localNames(id).entrySet()) {
            text = text.replace(name.getKey(), name.getValue());
        }
        return text;
    }

    private Map<String, String> localNames(int id) {
        Map<String, String> names = new HashMap<>(Map.of(
                "/var/lib/zab", directory + "/" + id,
                "/etc/zab/zab.key", directory + "/zab.key",
                "127.0.0.1:8081", "127.0.0.1:" + shell.port(8080 + id)));
        for (int peer = 1; peer <= MACHINES; peer++) {
            names.put("zab-" + peer + ":7400", "127.0.0.1:" + shell.port(7400 + peer));
        }
        return names;
    }

    private static String read(String page) throws IOException {
        return Files.readString(Path.of("../docs", page));
    }

    private static String between(String text, String opening, String closing) {
        assertThat(text).contains(opening);
        int start = text.indexOf(opening) + opening.length();
        return text.substring(start, text.indexOf(closing, start));
    }

    @Override
    public void close() throws Exception {
        shell.close();
        assertThat(differences).isEmpty();
    }
}
