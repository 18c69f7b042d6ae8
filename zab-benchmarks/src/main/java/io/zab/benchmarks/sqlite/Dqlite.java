package io.zab.benchmarks.sqlite;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.Daemons;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs dqlite's own benchmark on three new nodes, with the writers in the leader's process. */
final class Dqlite {
    static final String PROGRAM = "dqlite-benchmark";

    private final int writers;
    private long succeeded;
    private long failed;

    Dqlite(int writers) {
        this.writers = writers;
    }

    /** Asks the package manager, because the program does not print its version. */
    static String version() throws Exception {
        if (Daemons.isInstalled("dpkg-query")) {
            Process query = new ProcessBuilder("dpkg-query", "-W", "go-dqlite", "libdqlite[0-9]*").start();
            if (Waits.get(query.onExit()).exitValue() == 0) {
                return String.join(
                                ", ",
                                query.inputReader(StandardCharsets.UTF_8)
                                        .lines()
                                        .toList())
                        .replace('\t', ' ');
            }
        }
        return "unknown";
    }

    /** Returns the successful writes per second. The program runs for whole seconds. */
    double write(Path directory, Duration duration) throws Exception {
        long seconds = Math.max(1, duration.toSeconds());
        List<Integer> ports = Loopback.freePorts(3);
        List<String> nodes =
                ports.stream().map(port -> Loopback.HOST + ":" + port).toList();
        String first = nodes.getFirst();
        try (Daemons daemons = new Daemons(directory)) {
            Process leader = daemons.start(
                    "leader",
                    Map.of(),
                    PROGRAM,
                    "--dir=.",
                    "--db=" + first,
                    "--driver",
                    "--cluster=" + String.join(",", nodes),
                    "--workload=kvwrite",
                    "--workers=" + writers,
                    "--duration=" + seconds);
            for (int i = 1; i < nodes.size(); i++) {
                daemons.awaitPort(ports.get(i - 1));
                daemons.start("follower-" + i, Map.of(), PROGRAM, "--dir=.", "--db=" + nodes.get(i), "--join=" + first);
            }
            if (Waits.get(leader.onExit()).exitValue() != 0) {
                throw new IOException(PROGRAM + " has failed: " + Files.readString(directory.resolve("leader.log")));
            }
        }
        long before = succeeded;
        try (Stream<Path> reports = Files.list(directory.resolve(first).resolve("results"))) {
            for (Path report : reports.toList()) {
                List<String> lines = Files.readAllLines(report);
                succeeded += Long.parseLong(lines.get(0).replace("n ", ""));
                failed += Long.parseLong(lines.get(1).replace("n_err ", ""));
            }
        }
        return (double) (succeeded - before) / seconds;
    }

    long failedPercent() {
        return Math.round(100.0 * failed / (succeeded + failed));
    }
}
