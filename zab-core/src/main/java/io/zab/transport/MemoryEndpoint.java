package io.zab.transport;

import io.zab.PeerId;
import io.zab.concurrent.RelayedLogger;
import io.zab.concurrent.Waiting;
import io.zab.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** One peer's side of an {@link InMemoryNetwork}. Only the network's thread calls its listener. */
final class MemoryEndpoint implements Endpoint {
    private static final Logger LOG = RelayedLogger.of(InMemoryNetwork.class);

    final PeerId peer;
    final Supplier<Hello> hello;
    final int level;
    final boolean listens;
    /** The peers whose addresses this one knows: listed or learned. Guarded by the network's lock. */
    final SortedSet<PeerId> others;

    private final MemorySwitch network;
    private final LinkListener listener;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Guarded by the network's lock. */
    boolean closing;

    /** The listener calls to make during closing. Filled under the network's lock when {@link #closing} is set. */
    final List<Runnable> closingCalls = new ArrayList<>();

    // Confined to the network's thread. Once set, the listener is never called again.
    private boolean closeFinished;

    MemoryEndpoint(
            MemorySwitch network,
            PeerId peer,
            Supplier<Hello> hello,
            SortedSet<PeerId> others,
            LinkListener listener,
            int level) {
        this.network = network;
        this.peer = peer;
        this.hello = hello;
        this.others = others;
        this.level = level;
        this.listens = others.remove(peer) || level == 1;
        this.listener = listener;
    }

    @Override
    public void send(PeerId to, long link, Message message) {
        network.send(this, to, link, message);
    }

    @Override
    public boolean sendNote(PeerId to, long link, byte[] note) {
        return network.sendNote(this, to, link, note);
    }

    @Override
    public boolean carriesTimedPings() {
        return listener.acceptsTimedPings();
    }

    @Override
    public void disconnect(PeerId other, long link, String reason) {
        network.disconnect(this, other, link, reason);
    }

    @Override
    public void close() {
        network.close(this);
    }

    /** Returns whether this peer connects to {@code other}. Called with the network's lock held. */
    boolean dials(MemoryEndpoint other) {
        return other.listens && (others.contains(other.peer) || level == 1 && other.level == 1);
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    /** Calls the listener. Must run on the network's thread. */
    void notifyListener(Consumer<LinkListener> call) {
        if (closeFinished) {
            return;
        }
        try {
            call.accept(listener);
        } catch (RuntimeException | Error e) {
            // A listener bug must not stop the network: close() would hang, and all other peers would stall.
            LOG.error("The listener of peer {} failed", peer, e);
        }
    }

    /** Makes the final listener calls and marks the endpoint as closed. Must run on the network's thread. */
    void finishClose() {
        closingCalls.forEach(Runnable::run);
        closeFinished = true;
        closed.countDown();
    }

    /** Waits until {@code untilNanos} for the final listener call, and returns whether it was made. */
    boolean awaitCloseFinished(long untilNanos) {
        return Waiting.uninterruptibly(untilNanos, left -> closed.await(left, TimeUnit.NANOSECONDS));
    }
}
