package io.zab.runtime.record;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A record's watches, which may precede its node. It hands their openings and closings to {@link Watches}. Thread-safe. */
final class OpenWatches {
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, Watch> all = new ConcurrentSkipListMap<>();
    private final NavigableMap<Long, Watch> opened = new ConcurrentSkipListMap<>();

    /** Only a watch that was polled as opened comes here, so a stalled listener cannot make it grow. */
    private final Queue<Watch> closed = new ConcurrentLinkedQueue<>();

    /** Returns the number that closes it. */
    long open(Watch watch) {
        long number = numbers.incrementAndGet();
        all.put(number, watch);
        opened.put(number, watch);
        return number;
    }

    void close(long number) {
        if (all.remove(number) instanceof Watch watch) {
            watch.close();
            if (opened.remove(number) == null) {
                closed.add(watch);
            }
        }
    }

    /** Ends all reports, because the node stops. */
    void closeAll() {
        all.values().forEach(Watch::close);
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /** Returns the watches in the order of their calls, each once. */
    @Nullable
    Watch pollOpened() {
        return opened.pollFirstEntry() instanceof Map.Entry<Long, Watch> first ? first.getValue() : null;
    }

    @Nullable
    Watch pollClosed() {
        return closed.poll();
    }
}
