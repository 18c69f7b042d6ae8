package io.zab.benchmarks.zookeeper;

import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.load.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * Writes until every server has taken a whole snapshot by its own policy. A write counts if it was in flight while any
 * server wrote one.
 */
final class SnapshotWrites {
    private static final int IN_FLIGHT = 256;
    private static final int POLL_MILLIS = 100;
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final List<Span> writes = new ArrayList<>();
    private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
    private final AtomicInteger callers = new AtomicInteger(IN_FLIGHT);
    private final Requests requests;
    private volatile boolean stopped;

    private SnapshotWrites(Requests requests) {
        this.requests = requests;
    }

    static List<Figure> measure(Ensemble ensemble, String label) throws Exception {
        ensemble.watchSnapshots();
        try (Requests requests = new Requests(ensemble, IN_FLIGHT)) {
            SnapshotWrites load = new SnapshotWrites(requests);
            List<Span> snapshots = load.writeThroughSnapshots(ensemble);
            requests.checkAndDelete();
            return figures(label, load.writes, snapshots);
        }
    }

    static List<Figure> figures(String label, List<Span> writes, List<Span> snapshots) {
        Histogram micros = new Histogram(3);
        for (Span write : writes) {
            if (snapshots.stream().anyMatch(write::overlaps)) {
                micros.recordValue(write.micros());
            }
        }
        if (micros.getTotalCount() == 0) {
            throw new IllegalStateException("No write was in flight during a snapshot");
        }
        List<Figure> figures = new ArrayList<>();
        figures.add(Figure.cost(label + "p50 of writes during snapshots, ms", micros.getValueAtPercentile(50) / 1e3));
        figures.add(
                Figure.cost(label + "p99.9 of writes during snapshots, ms", micros.getValueAtPercentile(99.9) / 1e3));
        for (Span snapshot : snapshots) {
            figures.add(Figure.cost(label + "one snapshot under that load, s", snapshot.micros() / 1e6));
        }
        return figures;
    }

    /** Returns the snapshots that began and ended under the load. */
    private List<Span> writeThroughSnapshots(Ensemble ensemble) throws Exception {
        long start = Span.now();
        long deadline = System.nanoTime() + LIMIT.toNanos();
        List<List<Span>> snapshots;
        try {
            IntStream.range(0, IN_FLIGHT).forEach(this::write);
            do {
                if (System.nanoTime() - deadline > 0) {
                    throw new TimeoutException("A server took no snapshot within " + LIMIT.toMinutes()
                            + " minutes of writes. Lower --snapshot-every");
                }
                Thread.sleep(POLL_MILLIS);
                snapshots = ensemble.snapshots().stream()
                        .map(spans -> spans.stream()
                                .filter(span -> span.start() >= start)
                                .toList())
                        .toList();
            } while (!drained.isDone() && snapshots.stream().anyMatch(List::isEmpty));
        } finally {
            stopped = true;
        }
        Waits.get(drained);
        return snapshots.stream().flatMap(List::stream).toList();
    }

    private void write(int caller) {
        long start = Span.now();
        var _ = requests.write(caller).whenComplete((_, failure) -> {
            if (failure != null) {
                drained.completeExceptionally(failure);
                return;
            }
            Span write = new Span(start, Span.now());
            synchronized (writes) {
                writes.add(write);
            }
            if (!stopped) {
                write(caller);
            } else if (callers.decrementAndGet() == 0) {
                drained.complete(true);
            }
        });
    }
}
