package io.zab.benchmarks.voter;

import io.zab.MetricsListener;
import io.zab.benchmarks.load.Span;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Records when a zab node wrote its snapshots. */
public final class SnapshotTimes implements MetricsListener {
    private final List<Span> finished = new CopyOnWriteArrayList<>();

    @Override
    public void onSnapshot(long nanos, @Nullable Throwable failure) {
        if (failure == null) {
            long now = Span.now();
            finished.add(new Span(now - nanos / 1_000, now));
        }
    }

    public List<Span> finished() {
        return List.copyOf(finished);
    }
}
