package io.zab.benchmarks.support;

import io.zab.benchmarks.load.Waits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** A JVM with this one's class path. It exchanges lines of text with its parent, and ends when its parent does. */
public final class ChildJvm implements AutoCloseable {
    /** Separates replies from other output, such as a garbage collection log. */
    private static final String REPLY = "reply: ";

    private final Process process;
    private final Writer requests;

    /** An empty element marks the end of the child's output. */
    private final BlockingQueue<Optional<String>> replies = new ArrayBlockingQueue<>(16);

    /** Starts a JVM. Its main class must call {@link #listenToParent}. */
    public ChildJvm(List<String> jvmOptions, Class<?> mainClass, List<String> arguments) throws IOException {
        this(List.of(), jvmOptions, mainClass, arguments);
    }

    /** Starts a JVM through a launcher, such as {@code taskset}, that replaces itself with the JVM. */
    public ChildJvm(List<String> launcher, List<String> jvmOptions, Class<?> mainClass, List<String> arguments)
            throws IOException {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                // Otherwise a killed JVM leaves a file in the temporary directory.
                "-XX:-UsePerfData",
                "-D" + NetworkDelay.PROPERTY + "=" + NetworkDelay.oneWayNanos(),
                "-Dlog=" + System.getProperty("log", "OFF")));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"))); // An option may replace it.
        command.addAll(jvmOptions);
        command.add(mainClass.getName());
        command.addAll(arguments);
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        requests = process.outputWriter(StandardCharsets.UTF_8);
        var _ = Waits.inThread("child-output", this::readOutput);
    }

    private boolean readOutput() throws IOException {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith(REPLY)) {
                    replies.add(Optional.of(line.substring(REPLY.length())));
                } else {
                    System.err.println(line);
                }
            }
            return true;
        } finally {
            replies.add(Optional.empty());
        }
    }

    /** Sends one line to the child. */
    public void send(String request) throws IOException {
        try {
            requests.write(request + "\n");
            requests.flush();
        } catch (IOException e) {
            throw new IOException("The child process has ended. See its error output", e);
        }
    }

    /** Waits for the child's next reply. */
    public String receive(Duration limit) throws IOException, InterruptedException, TimeoutException {
        Optional<String> reply = replies.poll(limit.toNanos(), TimeUnit.NANOSECONDS);
        if (reply == null) {
            throw new TimeoutException("The child process did not reply within " + limit.toSeconds() + " s");
        }
        return reply.orElseThrow(() -> new IOException("The child process has ended. See its error output"));
    }

    public long pid() {
        return process.pid();
    }

    /** Returns the time at which the operating system reports the end of the process. */
    public Future<Instant> endTime() {
        CompletableFuture<Process> ended = process.onExit();
        return ended.thenApply(_ -> Instant.now());
    }

    /** Sends SIGKILL. Unlike {@link Process#destroyForcibly()}, it leaves the process's standard input open. */
    public void kill() {
        if (!process.toHandle().destroyForcibly()) {
            throw new IllegalStateException("The child process ended before it was killed");
        }
    }

    /** Sends SIGTERM, and waits until the JVM has exited. */
    public void terminate() throws Exception {
        process.toHandle().destroy();
        Waits.get(process.onExit());
    }

    /** Sends SIGSTOP. */
    public void pause() throws Exception {
        signal("STOP");
    }

    /** Sends SIGCONT. */
    public void resume() throws Exception {
        signal("CONT");
    }

    /** Uses the shell's built-in command, because some systems have no kill program. */
    private void signal(String name) throws Exception {
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (Waits.get(kill.onExit()).exitValue() != 0) {
            throw new IOException("Cannot send SIG" + name + " to the child process " + pid());
        }
    }

    /** Kills the process and waits for its end. */
    @Override
    public void close() {
        process.destroyForcibly()
                .onExit()
                .orTimeout(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** In the child, passes the parent's requests to a consumer that must not block. Halts when the parent ends. */
    public static void listenToParent(Consumer<String> consumer) {
        var _ = Waits.inThread("parent-watch", () -> {
            try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
                input.lines().forEach(consumer);
                return true;
            } finally {
                Runtime.getRuntime().halt(1);
            }
        });
    }

    /** In the child, sends one line to the parent. */
    public static void reply(String line) {
        System.out.writeBytes((REPLY + line + "\n").getBytes(StandardCharsets.UTF_8));
        System.out.flush();
    }
}
