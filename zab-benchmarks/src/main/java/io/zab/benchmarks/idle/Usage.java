package io.zab.benchmarks.idle;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What threads have used, as Linux reports it. Only {@code jvmNanos} includes the threads that are not zab's. */
record Usage(long wakeUps, long zabNanos, long jvmNanos) {
    private static final Usage NONE = new Usage(0, 0, 0);
    private static final String SWITCHES = "voluntary_ctxt_switches:";

    /** Returns the usage of each thread, given the directories of processes in {@code /proc}. */
    static Map<Path, Usage> ofThreads(List<Path> processes) throws IOException {
        Map<Path, Usage> usage = new HashMap<>();
        for (Path process : processes) {
            try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
                for (Path thread : threads) {
                    try {
                        usage.put(thread, ofThread(thread));
                    } catch (IOException e) {
                        if (Files.exists(thread)) {
                            throw e;
                        }
                    }
                }
            }
        }
        return usage;
    }

    private static Usage ofThread(Path thread) throws IOException {
        long nanos =
                Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
        List<String> status = Files.readAllLines(thread.resolve("status"));
        if (!status.getFirst().startsWith("Name:\tzab-")) {
            return new Usage(0, 0, nanos);
        }
        String switches = status.stream()
                .filter(line -> line.startsWith(SWITCHES))
                .findAny()
                .orElseThrow();
        return new Usage(Long.parseLong(switches.substring(SWITCHES.length()).trim()), nanos, nanos);
    }

    /** Returns the total between two readings, without the threads that ended meanwhile. */
    static Usage between(Map<Path, Usage> before, Map<Path, Usage> after) {
        Usage total = NONE;
        for (Map.Entry<Path, Usage> thread : after.entrySet()) {
            Usage from = before.getOrDefault(thread.getKey(), NONE);
            Usage to = thread.getValue();
            total = new Usage(
                    total.wakeUps + to.wakeUps - from.wakeUps,
                    total.zabNanos + to.zabNanos - from.zabNanos,
                    total.jvmNanos + to.jvmNanos - from.jvmNanos);
        }
        return total;
    }
}
