package io.zab.embedded.internal.client;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Divides a server's connections and socket buffers between tokens. At either limit, the token that uses most gives way,
 * so one service cannot displace a smaller one. Standby connections give way before all others. Thread-safe.
 *
 * @param <C> a connection
 */
final class Shares<C> {
    private final int connectionsMax;
    private final long bytesMax;
    private final ToLongFunction<C> bytes;
    private final Consumer<C> evict;
    private final Map<String, Set<C>> byToken = new HashMap<>();
    private final Map<C, String> standbyTokens = new LinkedHashMap<>();
    private final AtomicLong growth = new AtomicLong();
    private int connections;

    Shares(int connectionsMax, long bytesMax, ToLongFunction<C> bytes, Consumer<C> evict) {
        this.connectionsMax = connectionsMax;
        this.bytesMax = bytesMax;
        this.bytes = bytes;
        this.evict = evict;
    }

    /** Admits a standby connection only if that evicts no other. */
    synchronized boolean addStandby(String token, C connection) {
        if (connections >= connectionsMax) {
            return false;
        }
        standbyTokens.put(connection, token);
        return add(token, connection);
    }

    /** Notes that a client now uses its standby connection. */
    synchronized void promote(C connection) {
        standbyTokens.remove(connection);
    }

    /** Returns whether the connection is admitted. It may evict the newest connection of another token. */
    synchronized boolean add(String token, C connection) {
        if (connections >= connectionsMax && !standbyTokens.isEmpty()) {
            var oldest = standbyTokens.entrySet().iterator().next();
            evict(oldest.getValue(), oldest.getKey());
        } else if (connections >= connectionsMax) {
            var largest = Collections.max(
                    byToken.entrySet(),
                    Comparator.comparingInt(each -> each.getValue().size()));
            if (largest.getValue().size()
                    <= byToken.getOrDefault(token, Set.of()).size() + 1) {
                return false;
            }
            evict(
                    largest.getKey(),
                    largest.getValue().stream().reduce((older, newer) -> newer).orElseThrow());
        }
        byToken.computeIfAbsent(token, any -> new LinkedHashSet<>()).add(connection);
        connections++;
        return true;
    }

    synchronized void remove(String token, C connection) {
        standbyTokens.remove(connection);
        byToken.computeIfPresent(token, (any, own) -> {
            connections -= own.remove(connection) ? 1 : 0;
            return own.isEmpty() ? null : own;
        });
    }

    /** Returns the number of connections in use. */
    synchronized int connections() {
        return connections - standbyTokens.size();
    }

    /** Notes that a buffer has grown. The buffers are summed only after they have grown by an eighth of the limit. */
    void onGrowth(long added) {
        if (growth.addAndGet(added) > bytesMax / 8) {
            growth.set(0);
            enforceBytes();
        }
    }

    private synchronized void enforceBytes() {
        while (byToken.values().stream().mapToLong(this::sum).sum() > bytesMax) {
            var largest = Collections.max(byToken.entrySet(), Comparator.comparingLong(each -> sum(each.getValue())));
            evict(largest.getKey(), Collections.max(largest.getValue(), Comparator.comparingLong(bytes)));
        }
    }

    private long sum(Set<C> own) {
        return own.stream().mapToLong(bytes).sum();
    }

    private void evict(String token, C connection) {
        remove(token, connection);
        evict.accept(connection);
    }
}
