package io.zab.http.internal.http;

import java.nio.channels.SelectableChannel;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.SelectorManager;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the open connections. At the limit, it closes the idle one that has gone longest without a request, so that a
 * probe always gets in. Bytes that complete no request do not count. Thread-safe.
 *
 * <p>A connection is idle unless {@link RequestLimit} has counted its request, and that leaves
 * {@link Bounds#spareConnections} idle. One that has shown a token is closed only if the others have become fewer than that.
 */
final class ConnectionLimit implements SelectorManager.AcceptListener {
    /** The time that a client has at least to send its request. A longer one would keep probes in the backlog. */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long POLL_MILLIS = 5;

    private final Bounds bounds;
    private final BooleanSupplier isBehind;

    /** The keys are the sockets' channels. */
    private final Map<Object, Slot> open = new HashMap<>();

    // The idle connections, oldest first.
    private final SequencedSet<Slot> anonymous = new LinkedHashSet<>();
    private final SequencedSet<Slot> authenticated = new LinkedHashSet<>();

    private static final class Slot {
        /** Null until Jetty has begun to read. */
        @Nullable
        EndPoint socket;

        boolean hasShownToken;
        long idleSinceNanos;
    }

    /** @param isBehind whether requests may have arrived that the server has had no time to read */
    ConnectionLimit(Bounds bounds, BooleanSupplier isBehind) {
        this.bounds = bounds;
        this.isBehind = isBehind;
    }

    /** Returns when one more connection fits. Only the acceptor's thread calls it. */
    void makeRoom() throws InterruptedException {
        EndPoint surplus = awaitSurplus();
        if (surplus != null) {
            surplus.close();
        }
    }

    private synchronized @Nullable EndPoint awaitSurplus() throws InterruptedException {
        while (isFull()) {
            SequencedSet<Slot> idle = tokensCrowdOut() && !authenticated.isEmpty() ? authenticated : anonymous;
            Slot oldest = idle.isEmpty() ? null : idle.getFirst();
            long grace = isBehind.getAsBoolean() ? bounds.stall().toNanos() : GRACE_NANOS;
            if (oldest != null && oldest.socket != null && System.nanoTime() - oldest.idleSinceNanos > grace) {
                EndPoint socket = oldest.socket;
                forget(socket.getTransport());
                return socket;
            }
            wait(POLL_MILLIS);
        }
        return null;
    }

    private boolean isFull() {
        return open.size() >= bounds.connections();
    }

    private boolean tokensCrowdOut() {
        return anonymous.size() < bounds.spareConnections();
    }

    @Override
    public synchronized void onAccepting(SelectableChannel channel) {
        Slot slot = new Slot();
        open.put(channel, slot);
        anonymous.add(slot);
    }

    synchronized void onOpened(EndPoint socket) {
        Slot slot = slotOf(socket);
        if (slot != null) {
            slot.socket = socket;
            slot.idleSinceNanos = System.nanoTime();
        }
    }

    /** Makes the connection the newest idle one. */
    synchronized void markIdle(EndPoint endPoint, boolean showsToken) {
        Slot slot = slotOf(endPoint);
        if (slot != null) {
            idleLike(slot).remove(slot);
            slot.hasShownToken |= showsToken;
            slot.idleSinceNanos = System.nanoTime();
            idleLike(slot).add(slot);
        }
    }

    /** Keeps the connection open until {@link #markIdle}. Returns false if it is closed, so its request must not run. */
    synchronized boolean markBusy(EndPoint endPoint) {
        Slot slot = slotOf(endPoint);
        if (slot == null) {
            return false;
        }
        idleLike(slot).remove(slot);
        return true;
    }

    /** Returns whether the response should end its connection. Clients that never pause would otherwise keep all of them. */
    synchronized boolean shouldYield(EndPoint endPoint) {
        Slot slot = slotOf(endPoint);
        return isFull() && slot != null && (!slot.hasShownToken || tokensCrowdOut());
    }

    @Override
    public void onClosed(SelectableChannel channel) {
        forget(channel);
    }

    @Override
    public void onAcceptFailed(SelectableChannel channel, Throwable cause) {
        forget(channel);
    }

    private synchronized void forget(Object channel) {
        Slot slot = open.remove(channel);
        if (slot != null) {
            idleLike(slot).remove(slot);
            notifyAll();
        }
    }

    private @Nullable Slot slotOf(EndPoint endPoint) {
        EndPoint socket = endPoint instanceof EndPoint.Wrapper tls ? tls.unwrap() : endPoint;
        return open.get(socket.getTransport());
    }

    private SequencedSet<Slot> idleLike(Slot slot) {
        return slot.hasShownToken ? authenticated : anonymous;
    }
}
