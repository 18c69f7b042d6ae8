package example.shards;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Measures what many groups cost in each of three processes, and how fast they recover from a kill. The arguments are
 * the number of shards and the idle time in seconds. It reads {@code /proc}, so it needs Linux.
 */
public final class Measurement {
    /** Lets the JIT compiler finish the work of the start, which is not idle load. */
    private static final int SETTLE_SECONDS_MAX = 30;

    private Measurement() {}

    public static void main(String[] args) throws Exception {
        if (args.length != 2) {
            System.err.println("Pass the number of shards and the idle time in seconds, such as 64 600");
            System.exit(2);
        }
        int shards = Integer.parseInt(args[0]);
        Path folder = Files.createTempDirectory(Path.of("").toAbsolutePath(), "measurement");
        try (Processes processes = new Processes(folder, "-Xmx" + Math.max(256, 16 * shards) + "m", "-XX:+UseG1GC")) {
            processes.startWith(shards);
            processes.write(1, "first", 8);
            measureIdle(processes, Integer.parseInt(args[1]));
            measureRecovery(processes, shards);
        }
        // After a failure the folder stays, for its logs.
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static void measureIdle(Processes processes, int seconds) throws Exception {
        TimeUnit.SECONDS.sleep(Math.min(seconds, SETTLE_SECONDS_MAX));
        long epochs = processes.totals(1).epochs();
        List<Long> before = cpuNanos(processes);
        long began = System.nanoTime();
        TimeUnit.SECONDS.sleep(seconds);
        List<Long> after = cpuNanos(processes);
        long nanos = System.nanoTime() - began;
        print("idle for %d s: %d elections", seconds, processes.totals(1).epochs() - epochs);
        for (int id : Processes.IDS) {
            Path process = Path.of("/proc", "" + processes.handle(id).pid());
            print(
                    "process %d: %d listening port, %.1f%% of a core, %d threads, %d descriptors, %d MiB resident",
                    id,
                    listeningPorts(process),
                    100.0 * (after.get(id - 1) - before.get(id - 1)) / nanos,
                    statusField(process, "Threads:"),
                    descriptors(process).size(),
                    statusField(process, "VmRSS:") >> 10);
        }
    }

    private static void measureRecovery(Processes processes, int shards) throws IOException {
        long led = processes.totals(2).leading();
        long killed = System.nanoTime();
        processes.kill(2);
        processes.write(1, "second", 8);
        print("kill of the leader of %d shards: writes in all shards after %.1f s", led, secondsSince(killed));

        long epochs = processes.totals(1).epochs();
        long started = System.nanoTime();
        processes.start(2);
        processes.awaitReady(2, shards);
        print("restart: all shards ready after %.1f s", secondsSince(started));
        processes.awaitSpread(shards);
        print(
                "restart: leaders spread after %.1f s and %d changes of leader",
                secondsSince(started), processes.totals(1).epochs() - epochs);
        print("load average: %s", Files.readString(Path.of("/proc/loadavg")).split(" ")[0]);
    }

    private static List<Long> cpuNanos(Processes processes) {
        return Processes.IDS.stream()
                .map(id -> processes
                        .handle(id)
                        .info()
                        .totalCpuDuration()
                        .orElseThrow()
                        .toNanos())
                .toList();
    }

    private static long statusField(Path process, String name) throws IOException {
        return Files.readAllLines(process.resolve("status")).stream()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    /** Returns what each descriptor of a process refers to, such as {@code socket:[4711]}. */
    private static List<String> descriptors(Path process) throws IOException {
        List<String> targets = new ArrayList<>();
        try (Stream<Path> links = Files.list(process.resolve("fd"))) {
            for (Path link : links.toList()) {
                try {
                    targets.add(Files.readSymbolicLink(link).toString());
                } catch (IOException _) {
                    // The process has closed it since the listing.
                }
            }
        }
        return targets;
    }

    private static long listeningPorts(Path process) throws IOException {
        Set<String> own = new HashSet<>(descriptors(process));
        List<String> sockets = new ArrayList<>(Files.readAllLines(process.resolve("net/tcp")));
        if (Files.exists(process.resolve("net/tcp6"))) {
            sockets.addAll(Files.readAllLines(process.resolve("net/tcp6")));
        }
        // The fourth column is the state, in which 0A means listening, and the tenth is the inode.
        return sockets.stream()
                .map(line -> line.strip().split("\\s+"))
                .filter(columns -> columns[3].equals("0A") && own.contains("socket:[" + columns[9] + "]"))
                .count();
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
