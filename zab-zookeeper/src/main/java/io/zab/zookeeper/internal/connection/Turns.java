package io.zab.zookeeper.internal.connection;

import io.zab.zookeeper.internal.session.Host;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the work on requests between two polls of the sockets. Pings and handshakes need no turn, so they wait for at
 * most one. It measures time, because the cost of a request does not follow from its size.
 */
final class Turns {
    /** The time that each line gets in one turn. */
    private static final long LINE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long CHEAP_NANOS = TimeUnit.MICROSECONDS.toNanos(250);
    private static final long SENT_BYTES_MAX = 4 << 20;

    private final Host host;
    /** The waiting connections whose last requests took little time. */
    private final Set<Connection> cheap = new LinkedHashSet<>();

    private final Set<Connection> expensive = new LinkedHashSet<>();
    /** The connection that has just left a line. */
    private @Nullable Connection called;
    /** The connection whose requests are being timed. */
    private @Nullable Connection running;

    private long runningSince;
    private long spentNanos;
    private long sentBytes;

    Turns(Host host) {
        this.host = host;
    }

    /** Returns whether the connection may handle one request now. If not, a later turn resumes it. */
    boolean admit(Connection connection) {
        if (connection.waitsForTurn) {
            return false;
        }
        if (!connection.equals(running)) {
            stopTiming();
            if (spentNanos < LINE_NANOS && (!anyWaits() || connection.equals(called))) {
                running = connection;
                runningSince = host.nanoTime();
                return true;
            }
        } else if (spentNanos + host.nanoTime() - runningSince < LINE_NANOS) {
            return true;
        }
        stopTiming();
        connection.waitsForTurn = true;
        (connection.lastTurnNanos < CHEAP_NANOS ? cheap : expensive).add(connection);
        return false;
    }

    /** To be called when a connection has handled its admitted requests. */
    void stopTiming() {
        if (running != null) {
            running.lastTurnNanos = host.nanoTime() - runningSince;
            spentNanos += running.lastTurnNanos;
            running = null;
        }
    }

    /** Counts a write to a socket, and returns whether that socket may get another one in this turn. */
    boolean countSent(long bytes) {
        sentBytes += bytes;
        return sentBytes < SENT_BYTES_MAX;
    }

    boolean anyWaits() {
        return !cheap.isEmpty() || !expensive.isEmpty();
    }

    /** Starts the next turn with the waiting connections. */
    void next() {
        stopTiming();
        sentBytes = 0;
        serve(cheap);
        serve(expensive);
    }

    private void serve(Set<Connection> line) {
        spentNanos = 0;
        while (!line.isEmpty() && spentNanos < LINE_NANOS) {
            Connection first = line.iterator().next();
            remove(first);
            called = first;
            first.process();
        }
        called = null;
    }

    void remove(Connection connection) {
        connection.waitsForTurn = false;
        cheap.remove(connection);
        expensive.remove(connection);
    }
}
