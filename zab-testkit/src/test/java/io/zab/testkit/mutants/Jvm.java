package io.zab.testkit.mutants;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A child JVM whose output is read line by line. */
final class Jvm implements AutoCloseable {
    /** Why the reading ended. */
    enum End {
        ANSWERED,
        TIMED_OUT,
        EXITED
    }

    /** A killed JVM does not delete its temporary files, so they get a folder of their own. */
    private final Path temporary = Files.createTempDirectory("zab-mutant");
    /** An empty value marks the end of the output. */
    private final BlockingQueue<Optional<String>> lines = new LinkedBlockingQueue<>(10_000);

    private final Process process;
    private final Thread reader = new Thread(this::readOutput);
    private String lastLine = "";

    /** Starts the JVM. */
    Jvm(Path folder, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-Xmx1g",
                "-Djava.io.tmpdir=" + temporary));
        command.addAll(arguments);
        process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        reader.setDaemon(true);
        reader.start();
    }

    private void readOutput() {
        try {
            try (BufferedReader in = process.inputReader()) {
                for (String line = in.readLine(); line != null; line = in.readLine()) {
                    lines.put(Optional.of(line));
                }
            } catch (IOException _) {
                // The output has ended.
            }
            lines.put(Optional.empty());
        } catch (InterruptedException _) {
            // The caller needs no more lines.
        }
    }

    /** Sends a line to the JVM, and reads its output as {@link #read} does. */
    End ask(String line, Predicate<String> continues, Duration limit) throws InterruptedException {
        try {
            process.outputWriter().write(line + "\n");
            process.outputWriter().flush();
        } catch (IOException _) {
            return End.EXITED;
        }
        return read(continues, limit);
    }

    /** Reads until the process exits, the time is up, or {@code continues} returns false for a line. */
    private End read(Predicate<String> continues, Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        for (long left = limit.toNanos(); left > 0; left = deadline - System.nanoTime()) {
            Optional<String> line = lines.poll(left, TimeUnit.NANOSECONDS);
            if (line == null) {
                break;
            } else if (line.isEmpty()) {
                lines.put(line); // A later command may still reach the pipe, and must not wait for its answer.
                return End.EXITED;
            } else if (!continues.test(line.get())) {
                return End.ANSWERED;
            } else if (!line.get().isBlank() && !line.get().startsWith("\t")) {
                lastLine = line.get();
            }
        }
        return End.TIMED_OUT;
    }

    /** Reads as {@link #read} does, and then kills the JVM. */
    End run(Predicate<String> continues, Duration limit) throws IOException, InterruptedException {
        try {
            return read(continues, limit);
        } finally {
            close();
        }
    }

    /** Returns the last line read that is not a stack frame. */
    String lastLine() {
        return lastLine;
    }

    @Override
    public void close() throws IOException {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        reader.interrupt();
        process.onExit().join();
        MutatedTree.delete(temporary);
    }
}
