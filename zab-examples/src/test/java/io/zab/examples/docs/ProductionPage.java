package io.zab.examples.docs;

import static io.zab.examples.docs.SeatsProcesses.CLASS_PATH;
import static io.zab.examples.docs.SeatsProcesses.TUTORIAL;
import static io.zab.server.ChildJvm.JAVA;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.tools.machine.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs the production page's service, settings and commands in a temporary folder, on free ports. */
abstract class ProductionPage {
    static final Path PAGE = Path.of("../docs/develop/production.md");
    static final Duration DEADLINE = Duration.ofMinutes(2);

    private final HttpClient http = HttpClient.newHttpClient();
    /** Five for the nodes, five for the seats, one for a new machine, and five for the operator. */
    List<Integer> ports;

    @TempDir
    Path directory;

    SeatsProcesses processes;
    String classPath;
    String peers;

    @BeforeEach
    void prepare() throws Exception {
        ports = FreePorts.find(16);
        processes = new SeatsProcesses(directory);
        classPath = processes.compile("classes", CLASS_PATH, source -> source, TUTORIAL, PAGE);
        Files.writeString(directory.resolve("seats.env"), block("# seats.env"));
        peers = block("# seats.env").replaceFirst("(?s).*ZAB_PEERS=(\\S+).*", "$1");
        run(block("zab() {"));
    }

    @AfterEach
    void killAll() throws InterruptedException {
        processes.killAll();
    }

    void awaitBackup(int id) throws Exception {
        await("a backup of node " + id, () -> {
            try (Stream<Path> files = Files.walk(directory.resolve("backups"))) {
                return files.anyMatch(file -> file.toString().matches(".*node-" + id + ".*\\.backup"));
            }
        });
    }

    void loseAllDisksAndRestore() throws Exception {
        processes.killAll();
        run("rm -r data");
        var listed = Pattern.compile("(?s)with its log, (\\S+) covers:.*(?: to|only) (\\d+:\\d+)")
                .matcher(run(block("zab check-backup")));
        assertThat(listed.find()).isTrue();
        run(block("zab restore").replace("7:12", listed.group(2)).replace("FOLDER", listed.group(1)));
        editSettings("ZAB_CLUSTER=default", "ZAB_CLUSTER=seats-2");
    }

    /** Returns the page's shell block that begins with this text. */
    String block(String start) throws IOException {
        return block(PAGE, start);
    }

    String block(Path page, String start) throws IOException {
        var found = Pattern.compile("```sh\\R(" + Pattern.quote(start) + ".*?)```", Pattern.DOTALL)
                .matcher(Files.readString(page));
        assertThat(found.find()).as(start).isTrue();
        return Pattern.compile(":740(\\d)")
                .matcher(found.group(1).replace("--server 8081", "--timeout 60000 --server " + operatorPort(1)))
                .replaceAll(port -> ":" + ports.get(Integer.parseInt(port.group(1)) - 1));
    }

    int operatorPort(int id) {
        return ports.get(10 + id);
    }

    /** Repeats the page's voter change until it is complete, because a change of leader can fail it. */
    void addVoters(String ids) throws Exception {
        String command = block("zab members --add " + ids).strip();
        await(
                "the voters " + ids,
                () -> run(command + " || true").matches("(?s).*is complete.*voters +1,2,3,4,5\\R.*"));
    }

    void editSettings(String pattern, String replacement) throws IOException {
        Path file = directory.resolve("seats.env");
        Files.writeString(file, Files.readString(file).replaceFirst(pattern, replacement));
    }

    String run(String script) throws Exception {
        String zab = "zab() { \"" + JAVA + "\" -XX:TieredStopAtLevel=1 io.zab.server.Main \"$@\"; }\n";
        var builder = new ProcessBuilder("sh", "-ec", zab + script.replaceFirst("^zab\\(\\).*", ""));
        builder.environment().put("CLASSPATH", CLASS_PATH);
        Path token = directory.resolve("operator.token");
        if (Files.exists(token)) {
            builder.environment().put("ZAB_API_TOKEN", Files.readString(token).strip());
        }
        Process shell =
                builder.directory(directory.toFile()).redirectErrorStream(true).start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
        return output;
    }

    /** Returns the text that replaces {@code exec java} in the page's script. */
    String launcher(int id) {
        return "exec \"" + JAVA + "\" -XX:TieredStopAtLevel=1";
    }

    /** Returns the page's script for {@link #classPath}. */
    String nodeScript() throws IOException {
        return block("# node.sh").replace("target/seats-1.jar:target/dependency/*", classPath);
    }

    void start(int id) throws IOException {
        String script = nodeScript()
                .replace("exec java", launcher(id))
                .replace("808$1", String.valueOf(operatorPort(id)))
                .replace("900$1", String.valueOf(ports.get(4 + id)));
        Files.writeString(directory.resolve("node" + id + ".sh"), script);
        var builder = new ProcessBuilder("sh", "node" + id + ".sh", String.valueOf(id))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(id + ".log").toFile()));
        processes.nodes.put(id, builder.start());
    }

    void startReady(int... ids) throws Exception {
        for (int id : ids) {
            start(id);
        }
        for (int id : ids) {
            awaitStatus(id, "/health/ready");
        }
    }

    /** Sends SIGTERM. */
    void stop(int id) throws InterruptedException {
        processes.nodes.get(id).destroy();
        assertThat(processes.nodes.get(id).waitFor(2, TimeUnit.MINUTES)).isTrue();
    }

    HttpResponse<String> send(int id, String method, String path) throws IOException, InterruptedException {
        int port = path.matches("/|/metrics|/health/.*") ? operatorPort(id) : ports.get(4 + id);
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(DEADLINE);
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    void awaitStatus(int id, String path) throws Exception {
        await(path + " of node " + id, () -> send(id, "GET", path).statusCode() == 200);
    }

    Duration waitMax() {
        return DEADLINE;
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        long until = System.nanoTime() + waitMax().toNanos();
        while (System.nanoTime() - until < 0) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (IOException | UncheckedIOException _) {
                // The process does not listen yet, or has just renamed a file.
            }
            LockSupport.parkNanos(50_000_000);
        }
        throw new AssertionError("Timed out waiting for " + what + ":\n" + run("tail -n 15 ?.log"));
    }
}
