package io.zab.benchmarks.zookeeper;

import static io.zab.benchmarks.support.Figures.number;

import java.time.Duration;
import java.util.List;

/** Counts what sessions cost while they only send pings. */
final class IdleSessions {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int POLL_MILLIS = 50;

    private IdleSessions() {}

    static List<Figure> measure(Ensemble ensemble, int count, Duration time) throws Exception {
        try (RawSessions sessions = new RawSessions(ensemble, count, TIMEOUT_MILLIS)) {
            int leader = ensemble.awaitLeader();
            long zxidBefore = ensemble.status(leader).zxid();
            Duration cpuBefore = ensemble.cpuTime();
            long start = System.nanoTime();
            while (System.nanoTime() - start < time.toNanos()) {
                sessions.pingIfDue();
                Thread.sleep(POLL_MILLIS);
            }
            double cores = (double) ensemble.cpuTime().minus(cpuBefore).toNanos() / (System.nanoTime() - start);
            long zxidAfter = ensemble.status(leader).zxid();
            if (zxidAfter >>> Integer.SIZE != zxidBefore >>> Integer.SIZE) {
                throw new IllegalStateException("The epoch changed while the sessions were idle");
            }
            // Only a live session gets a reply.
            sessions.call(session -> session.sendExists("/", false));
            sessions.end();
            String label = Figure.count(count) + " idle sessions: ";
            return List.of(
                    Figure.cost(
                            label + "log writes in " + number(time.toMillis() / 1e3) + " s", zxidAfter - zxidBefore),
                    Figure.cost(label + "CPU of all servers, % of a core", 100 * cores));
        }
    }
}
