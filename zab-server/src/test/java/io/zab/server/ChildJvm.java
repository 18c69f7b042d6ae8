package io.zab.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A child process that runs a Java program and logs to a file. */
public final class ChildJvm {
    /** The limit of every wait in these tests. */
    public static final Duration DEADLINE = Duration.ofSeconds(120);

    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final List<String> CHEAP_FLAGS =
            List.of("-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData");
    private static final int LOG_TAIL_LINES = 25;

    private final Process process;
    private final Path log;

    /** @param readOutput whether the caller reads standard output; otherwise it goes to the log */
    public ChildJvm(String classPath, String mainClass, List<String> arguments, Path log, boolean readOutput)
            throws IOException {
        this(List.of(), classPath, mainClass, arguments, log, readOutput);
    }

    /** @param flags options of the JVM, which override the defaults */
    public ChildJvm(
            List<String> flags,
            String classPath,
            String mainClass,
            List<String> arguments,
            Path log,
            boolean readOutput)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(JAVA);
        command.addAll(CHEAP_FLAGS);
        command.addAll(flags);
        // The JVM's own warnings go to standard output by default.
        command.addAll(List.of(
                "-XX:+DisplayVMOutputToStderr",
                "-Xlog:disable",
                "-Xlog:all=warning:stderr",
                "-cp",
                classPath,
                mainClass));
        command.addAll(arguments);
        ProcessBuilder.Redirect toLog = ProcessBuilder.Redirect.appendTo(log.toFile());
        this.log = log;
        this.process = new ProcessBuilder(command)
                .redirectError(toLog)
                .redirectOutput(readOutput ? ProcessBuilder.Redirect.PIPE : toLog)
                .start();
    }

    /** Prepares a JVM with the tests' class path and only these flags, for a caller that handles the process itself. */
    public static ProcessBuilder builder(List<String> flags, Class<?> program, List<String> arguments) {
        var builder = new ProcessBuilder(JAVA);
        builder.command().addAll(flags);
        builder.command().addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        builder.command().addAll(arguments);
        return builder;
    }

    public Process process() {
        return process;
    }

    /** Sends a signal such as STOP. Needs a POSIX shell. */
    public void signal(String name) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start();
        assertThat(kill.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(kill.exitValue()).as("exit status of kill -%s", name).isZero();
    }

    /** Sends SIGKILL. Unlike {@link Process#destroyForcibly}, it leaves the remaining output readable. */
    public void kill() {
        process.toHandle().destroyForcibly();
    }

    /** Ends the program's input, which makes it close its node, and waits for a clean exit. */
    public void stop() throws IOException, InterruptedException {
        process.getOutputStream().close();
        assertThat(awaitExit()).as("exit status; log:%n%s", logTail()).isZero();
    }

    public int awaitExit() throws InterruptedException {
        assertThat(process.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS))
                .as(() -> "the process exits; log:\n" + logTail())
                .isTrue();
        return process.exitValue();
    }

    public String logTail() {
        try {
            List<String> lines = Files.readAllLines(log);
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
