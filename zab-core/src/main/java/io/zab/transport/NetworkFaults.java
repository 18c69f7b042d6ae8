package io.zab.transport;

import io.zab.PeerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The partitions and delays that a test has injected into an {@link InMemoryNetwork}. Guarded by its lock. */
final class NetworkFaults {
    /** An unordered pair of peers. */
    record Pair(PeerId low, PeerId high) {
        static Pair of(PeerId a, PeerId b) {
            return a.compareTo(b) < 0 ? new Pair(a, b) : new Pair(b, a);
        }
    }

    private record Direction(PeerId from, PeerId to) {}

    /** Delays are capped at a century, so that adding a few of them cannot overflow. */
    private static final Duration DELAY_MAX = Duration.ofDays(36_500);

    private final Set<Pair> cut = new HashSet<>();
    private final Set<Direction> heldBack = new HashSet<>();
    private final Map<Pair, Long> delayNanos = new HashMap<>();
    private long delayNanosOfAll;

    void cut(Pair pair) {
        cut.add(pair);
    }

    void holdBack(PeerId from, PeerId to) {
        heldBack.add(new Direction(from, to));
    }

    void release(PeerId from, PeerId to) {
        heldBack.remove(new Direction(from, to));
    }

    /** Removes all partitions but keeps the delays. */
    void heal() {
        cut.clear();
        heldBack.clear();
    }

    void delay(Pair pair, Duration delay) {
        delayNanos.put(pair, nanos(delay));
    }

    void delay(Duration delay) {
        delayNanosOfAll = nanos(delay);
        delayNanos.clear();
    }

    private static long nanos(Duration delay) {
        if (delay.isNegative()) {
            throw new IllegalArgumentException("The delay must not be negative, but was " + delay);
        }
        return delay.compareTo(DELAY_MAX) > 0 ? DELAY_MAX.toNanos() : delay.toNanos();
    }

    boolean isCut(Pair pair) {
        return cut.contains(pair);
    }

    boolean holdsBack(PeerId from, PeerId to) {
        return heldBack.contains(new Direction(from, to));
    }

    /** Returns whether either direction is blocked, so that a handshake cannot complete. */
    boolean isSilent(Pair pair) {
        return holdsBack(pair.low, pair.high) || holdsBack(pair.high, pair.low);
    }

    long delayNanos(Pair pair) {
        return delayNanos.getOrDefault(pair, delayNanosOfAll);
    }
}
