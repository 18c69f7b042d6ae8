package io.zab.testkit.mutants;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A child JVM whose output is read line by line. */
final class Jvm {
    private final ProcessBuilder process;

    Jvm(Path folder, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:+UseSerialGC", "-Xmx1g"));
        command.addAll(arguments);
        process = new ProcessBuilder(command).directory(folder.toFile()).redirectError(ProcessBuilder.Redirect.DISCARD);
    }

    /** Runs until the process exits, the time is up, or {@code continues} returns false for a line; then kills it. */
    void run(Predicate<String> continues, long time, TimeUnit unit) throws IOException, InterruptedException {
        Process running = process.start();
        Thread reader = new Thread(() -> {
            try (BufferedReader in = running.inputReader()) {
                String line = in.readLine();
                while (line != null && continues.test(line)) {
                    line = in.readLine();
                }
            } catch (IOException ended) {
                // The process was killed on timeout. Its earlier output has been read.
            } finally {
                running.destroyForcibly();
            }
        });
        reader.start();
        if (!running.waitFor(time, unit)) {
            running.destroyForcibly();
        }
        reader.join();
    }
}
