package io.zab.benchmarks.zookeeper;

import io.zab.benchmarks.support.Figures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Times one {@code setData} until every watcher has its event. Setting the watches again is not timed. */
final class Watchers {
    private Watchers() {}

    static Figure measure(Ensemble ensemble, int count, Duration time) throws Exception {
        byte[] payload = Client.payload();
        try (Client writer = new Client(ensemble.followerPorts())) {
            // The watchers' sessions open later, so their servers have applied this node.
            Versions node = new Versions(writer.createUnique("/watched-"));
            try (RawSessions watchers = new RawSessions(ensemble, count, Client.SESSION_MILLIS)) {
                List<Long> nanos = new ArrayList<>();
                long end = System.nanoTime() + time.toNanos();
                do {
                    // A duplicate event would arrive in place of this reply, and fail the measurement.
                    watchers.call(session -> session.sendExists(node.path(), true));
                    long start = System.nanoTime();
                    node.onWrite(writer.zk().setData(node.path(), payload, -1).getVersion());
                    watchers.forEach(session -> session.awaitDataChange(node.path()));
                    nanos.add(System.nanoTime() - start);
                } while (System.nanoTime() - end < 0);
                watchers.end();
                return Figure.cost(
                        "One change reaches " + Figure.count(count) + " watchers, ms",
                        Figures.median(nanos, value -> value / 1e6));
            }
        }
    }
}
