package io.zab.http.internal.page;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/** The last samples of throughput and latency. The owner takes a sample every second. Thread-safe. */
public final class TrafficHistory {
    static final int SAMPLES_MAX = 120;

    /** One point of the charts. The latencies are null if no write completed in the interval. */
    public record Sample(
            long at,
            double perSecond,
            @Nullable Double medianMillis,
            @Nullable Double p99Millis,
            @Nullable Double fsyncMillis) {}

    private final Recorder micros = new Recorder(2);
    private final Recorder fsyncMicros = new Recorder(2);
    private final Deque<Sample> samples = new ArrayDeque<>();
    private @Nullable Histogram recycled;
    private long sampledAt = System.nanoTime();

    /** Records the latency of one write. Never blocks on a reader. */
    public void record(long nanos) {
        // The latency chart has a logarithmic scale, which cannot show zero.
        micros.recordValue(Math.max(1, nanos / 1_000));
    }

    /** Records an fsync of the log, which is the only part of another node's write that this one can time. */
    void recordFsync(long nanos) {
        fsyncMicros.recordValue(Math.max(1, nanos / 1_000));
    }

    /** Takes a sample whose throughput counts the recorded writes. */
    public synchronized void sample() {
        Histogram interval = nextInterval();
        add(interval.getTotalCount(), interval);
    }

    /** Takes a sample whose throughput counts {@code records} since the previous sample. */
    synchronized void sample(long records) {
        add(records, nextInterval());
    }

    private Histogram nextInterval() {
        Histogram interval = micros.getIntervalHistogram(recycled);
        recycled = interval;
        return interval;
    }

    private void add(long count, Histogram interval) {
        long now = System.nanoTime();
        double seconds = Math.max(1, now - sampledAt) / 1e9;
        sampledAt = now;
        if (samples.size() == SAMPLES_MAX) {
            samples.removeFirst();
        }
        samples.addLast(new Sample(
                System.currentTimeMillis(),
                count / seconds,
                millis(interval, 50),
                millis(interval, 99),
                millis(fsyncMicros.getIntervalHistogram(), 50)));
    }

    private static @Nullable Double millis(Histogram interval, double percentile) {
        return interval.getTotalCount() == 0 ? null : interval.getValueAtPercentile(percentile) / 1e3;
    }

    /** Returns the samples, oldest first. */
    public synchronized List<Sample> samples() {
        return List.copyOf(samples);
    }
}
