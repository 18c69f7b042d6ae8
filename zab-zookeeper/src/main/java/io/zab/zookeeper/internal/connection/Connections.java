package io.zab.zookeeper.internal.connection;

import io.zab.zookeeper.internal.session.Host;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The open connections, the limits that they share, and what each is waiting for. */
final class Connections {
    private static final int REMOVALS_PER_TURN = 10_000;

    private final Host host;
    private final ServerSettings settings;
    private final Watches watches;
    private final Set<Connection> open = new LinkedHashSet<>();
    private final Map<InetAddress, Integer> perAddress = new HashMap<>();
    private final ArrayDeque<Connection> toFlush = new ArrayDeque<>();
    /** Their watches are removed by later flushes, because a connection can close while watches fire. */
    private final ArrayDeque<Connection> closed = new ArrayDeque<>();

    private final Set<Connection> forLease = new LinkedHashSet<>();
    private final Set<Connection> forBarrier = new LinkedHashSet<>();
    private final Set<Connection> forCapacity = new LinkedHashSet<>();
    private final Set<Connection> toResume = new LinkedHashSet<>();
    private final Set<Connection> forTick = new LinkedHashSet<>();
    private int removalsLeft = REMOVALS_PER_TURN;

    Connections(Host host, ServerSettings settings, Watches watches) {
        this.host = host;
        this.settings = settings;
        this.watches = watches;
    }

    void add(Connection connection) {
        open.add(connection);
        int count = perAddress.merge(connection.channel.remoteAddress().getAddress(), 1, Integer::sum);
        int max = settings.connectionsPerAddressMax();
        if (max > 0 && count > max) {
            connection.refuse("its address already has " + max + " connections. Raise "
                    + host.nameSettings("connectionsPerAddressMax") + " (maxClientCnxns)");
        } else {
            connection.onAccepted();
        }
    }

    List<Connection> all() {
        return List.copyOf(open);
    }

    int size() {
        return open.size();
    }

    void queueFlush(Connection connection) {
        if (!connection.flushQueued) {
            connection.flushQueued = true;
            toFlush.add(connection);
        }
    }

    void onClosed(Connection connection) {
        open.remove(connection);
        forLease.remove(connection);
        forBarrier.remove(connection);
        forCapacity.remove(connection);
        toResume.remove(connection);
        forTick.remove(connection);
        perAddress.computeIfPresent(
                connection.channel.remoteAddress().getAddress(), (_, count) -> count == 1 ? null : count - 1);
        closed.add(connection);
    }

    void waitForTick(Connection connection) {
        forTick.add(connection);
    }

    void tick() {
        List.copyOf(forTick).forEach(Connection::tick);
        forTick.removeIf(connection -> !connection.needsTicks());
    }

    void waitForBarrier(Connection connection) {
        forBarrier.add(connection);
    }

    boolean anyWaitsForCapacity() {
        return !forCapacity.isEmpty();
    }

    void waitForCapacity(Connection connection) {
        forCapacity.add(connection);
    }

    /** Continues a connection that was congested after the other connections have had their turn. */
    void resumeLater(Connection connection) {
        toResume.add(connection);
    }

    boolean hasWorkLeft() {
        return !toResume.isEmpty() || !closed.isEmpty();
    }

    void resume() {
        removalsLeft = REMOVALS_PER_TURN;
        take(toResume).forEach(Connection::process);
    }

    void onBarrier() {
        take(forBarrier).forEach(Connection::process);
        onLease();
    }

    void onLease() {
        take(forLease).forEach(this::queueFlush);
    }

    /** Retries the refused writes in turn. A connection's next write goes to the end of the line. */
    void onCapacity() {
        while (!forCapacity.isEmpty()) {
            Connection first = forCapacity.iterator().next();
            if (!Objects.requireNonNull(first.pipeline()).retryWrite()) {
                return;
            }
            forCapacity.remove(first);
            first.process();
        }
    }

    void flush() {
        for (Connection next = toFlush.poll(); next != null; next = toFlush.poll()) {
            next.flushQueued = false;
            if (!next.flush()) {
                forLease.add(next);
            }
        }
        boolean more = true;
        while (more && removalsLeft > 0) {
            more = removeClosedWatches();
        }
    }

    /** Removes some watches of a closed connection. Returns false if no such connection was left. */
    boolean removeClosedWatches() {
        Connection first = closed.peek();
        if (first == null) {
            return false;
        }
        removalsLeft -= watches.removeSome(first, REMOVALS_PER_TURN);
        if (first.watches.isEmpty()) {
            closed.removeFirst();
        }
        return true;
    }

    private static List<Connection> take(Set<Connection> waiting) {
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<Connection> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }
}
