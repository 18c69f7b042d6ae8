package io.zab.benchmarks.support;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Reads the CPU time of the JIT compilers in this process and its descendants. Without Linux's {@code /proc}, it is always 0. */
final class CompilerTime {
    /** A JVM may end a compiler thread, so the last value of each is kept. */
    private final Map<Path, Long> nanosByThread = new HashMap<>();

    long nanos() {
        read(ProcessHandle.current());
        ProcessHandle.current().descendants().forEach(this::read);
        return nanosByThread.values().stream().mapToLong(Long::longValue).sum();
    }

    private void read(ProcessHandle process) {
        File[] threads = new File("/proc/" + process.pid() + "/task").listFiles();
        for (File each : Objects.requireNonNullElse(threads, new File[0])) {
            Path thread = each.toPath();
            try {
                if (Files.readString(thread.resolve("comm")).matches("(?s)C[12] Compiler.*")) {
                    nanosByThread.put(
                            thread,
                            Long.valueOf(Files.readString(thread.resolve("schedstat"))
                                    .split(" ", 2)[0]));
                }
            } catch (IOException _) {
                // The thread has ended.
            }
        }
    }
}
