package io.zab.examples.tools.demo;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node in its own process, which can be killed and restarted. One thread controls it; any thread may query it. */
final class NodeProcess {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);
    private static final long CLOSE_SECONDS = 10;

    private final int id;
    private final Path directory;
    private final URI http;
    private final AtomicInteger kills = new AtomicInteger();
    private final List<String> wrapper;
    private final Map<Long, Instant> signalled = new ConcurrentHashMap<>();
    private List<String> membership;
    private List<String> options = List.of();
    private List<String> tlsOptions = List.of();
    private volatile boolean doomed;
    private volatile boolean closing;
    private volatile boolean recovering;
    private volatile @Nullable Process process;
    private volatile @Nullable Suspension suspension;

    NodeProcess(int id, String cluster, Path directory, int httpPort) {
        this(id, cluster, directory, URI.create("http://127.0.0.1:" + httpPort), List.of());
    }

    /**
     * Creates a node without starting it.
     *
     * @param wrapper a command prefix that execs the node's command line, such as {@code ip netns exec NAME}
     */
    NodeProcess(int id, String cluster, Path directory, URI http, List<String> wrapper) {
        this.id = id;
        this.membership = List.of("--id", "" + id, "--peers", cluster, "--name", "demo");
        this.directory = directory;
        this.http = http;
        this.wrapper = wrapper;
    }

    int id() {
        return id;
    }

    URI http() {
        return http;
    }

    /** Returns a counter that changes on each kill and on the restart that follows. */
    int kills() {
        return kills.get();
    }

    /**
     * Returns whether the node has been killed, or is about to be, since a request was sent.
     *
     * @param before the value of {@link #kills} when the request was sent
     */
    boolean killedSince(int before) {
        return doomed || kills.get() != before;
    }

    /** Makes later starts use fast release. */
    void releaseFast() {
        options = List.of("--fast-release");
    }

    /** Makes later starts use fast release and write an {@link #ownershipLog()}. */
    void recordOwnership() {
        options = List.of("--fast-release", "--ownership-log", ownershipLog().toString());
    }

    /** Returns the options that give the node its id, its peer list and its cluster's name. */
    List<String> membership() {
        return membership;
    }

    /** Replaces the {@link #membership()} options for later starts. */
    void joinWith(List<String> arguments) {
        membership = List.copyOf(arguments);
    }

    /** Sets the TLS options of later starts. */
    void secureWith(List<String> arguments) {
        tlsOptions = List.copyOf(arguments);
    }

    Path ownershipLog() {
        return directory.resolve("ownership.jsonl");
    }

    /** Returns, by process id, the time just before each process of this node was told to end. */
    Map<Long, Instant> signalled() {
        return Map.copyOf(signalled);
    }

    void start() throws IOException {
        start(System.getProperty("java.class.path"));
    }

    /** Starts the node from the given class path, which may hold another version of this program. */
    void start(String classPath) throws IOException {
        Files.createDirectories(directory);
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                // Use a small heap and the serial collector, because several nodes share one machine.
                "-Xmx512m",
                "-XX:+UseSerialGC",
                // The manifest's Enable-Native-Access applies only to java -jar.
                "--enable-native-access=ALL-UNNAMED",
                // The nodes are short-lived or lightly loaded, so the optimising compiler would only cost CPU time.
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                "io.zab.examples.Main",
                "node"));
        command.addAll(membership);
        command.addAll(List.of("--data", directory.resolve("data").toString(), "--http", http.getAuthority()));
        command.addAll(List.of("--until-stdin-closes", "--log", "info"));
        command.addAll(options);
        command.addAll(tlsOptions);
        Path log = directory.resolve("node.log");
        ProcessBuilder builder = new ProcessBuilder(command);
        // The user's variables describe other nodes.
        builder.environment().keySet().removeIf(name -> name.startsWith("ZAB_"));
        process = builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        if (doomed) {
            kills.incrementAndGet();
            doomed = false;
        }
    }

    /** Kills the process (SIGKILL on Unix) and waits for it to exit. */
    void kill() throws InterruptedException {
        doomed = true;
        recovering = true;
        kills.incrementAndGet();
        Process running = process;
        if (running != null) {
            signalled.putIfAbsent(running.pid(), Instant.now());
            running.destroyForcibly().waitFor();
        }
        try {
            resume();
        } catch (IOException e) {
            LOG.warn("could not end the pause of node {}: {}", id, e.toString());
        }
    }

    /**
     * Shuts the node down gracefully (SIGTERM on Unix) and waits for it to exit. The node finishes its accepted
     * requests and, if it leads, transfers leadership.
     *
     * @throws DemoFailed if the process does not exit in time
     */
    void close() throws InterruptedException {
        closing = true;
        Process running = process;
        if (running == null) {
            return;
        }
        signalled.putIfAbsent(running.pid(), Instant.now());
        requestShutdown(running);
        if (!running.waitFor(CLOSE_SECONDS, TimeUnit.SECONDS)) {
            throw new DemoFailed("Node " + id + " is still running " + CLOSE_SECONDS
                    + " s after the request to shut down. The end of its log:" + System.lineSeparator() + lastWords());
        }
    }

    private void requestShutdown(Process running) {
        if (running.supportsNormalTermination()) {
            // Process.destroy() would also close stdin, which the node takes as a second request to stop.
            running.toHandle().destroy();
            return;
        }
        // Windows has no SIGTERM, and destroy() kills the process there.
        try {
            running.getOutputStream().close();
        } catch (IOException e) {
            LOG.warn("could not ask node {} to shut down: {}", id, e.toString());
        }
    }

    /** Returns whether the node was asked to close and is not ready again yet. */
    boolean closing() {
        return closing;
    }

    /** Returns whether the node was killed and is not ready again yet. */
    boolean recovering() {
        return recovering;
    }

    /** Records that the node is ready again. */
    void serves() {
        closing = false;
        recovering = false;
    }

    /**
     * Pauses the process with SIGSTOP until {@link #resume}, or until this program ends. Its connections stay open.
     *
     * @throws IOException if the signal cannot be sent
     */
    void pause() throws IOException, InterruptedException {
        Process running = process;
        if (running == null) {
            throw new IllegalStateException("Node " + id + " was never started");
        }
        if (suspension == null) {
            suspension = Suspension.of(running);
        }
    }

    /** Resumes the process with SIGCONT, if it is paused. */
    void resume() throws IOException, InterruptedException {
        Suspension paused = suspension;
        suspension = null;
        if (paused != null) {
            paused.end();
        }
    }

    /** Empties the log if it is larger than {@code bytes}. The process appends, so it continues at the new end. */
    void limitLog(long bytes) {
        try (FileChannel log = FileChannel.open(directory.resolve("node.log"), StandardOpenOption.WRITE)) {
            if (log.size() > bytes) {
                log.truncate(0);
            }
        } catch (IOException e) {
            LOG.debug("could not limit the log of node {}", id, e);
        }
    }

    /** Waits for the process to exit and returns its exit status, or null if it still runs after {@code millis}. */
    @Nullable
    Integer awaitEnd(long millis) throws InterruptedException {
        Process running = process;
        return running != null && running.waitFor(millis, TimeUnit.MILLISECONDS) ? running.exitValue() : null;
    }

    boolean alive() {
        Process running = process;
        return running != null && running.isAlive();
    }

    /** Returns the last lines of the node's log, for failure messages. */
    String lastWords() {
        try {
            List<String> lines = Files.readAllLines(directory.resolve("node.log"));
            return String.join(System.lineSeparator(), lines.subList(Math.max(0, lines.size() - 15), lines.size()));
        } catch (IOException e) {
            return "(no log: " + e + ")";
        }
    }
}
