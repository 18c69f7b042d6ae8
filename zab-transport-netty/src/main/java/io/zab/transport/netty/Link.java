package io.zab.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import io.zab.PeerAddress;
import io.zab.concurrent.RelayedLogger;
import io.zab.message.Message;
import io.zab.transport.Hello;
import io.zab.transport.LinkLoss;
import io.zab.transport.netty.codec.AddressCodec;
import io.zab.transport.netty.codec.MalformedFrameException;
import io.zab.transport.netty.codec.MessageDecoder;
import io.zab.transport.netty.codec.ValueCodec;
import io.zab.transport.netty.wire.Wire;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An established link. Any thread may call {@link #send}, which queues the message; everything else runs on the event
 * loop. Only the first message of a burst wakes the loop, which writes the burst in as few calls as possible.
 *
 * <p>An idle link is pinged after half the idle timeout and broken after all of it, because the kernel would keep a
 * dead connection for 15 minutes. Pings and pongs are not reported to the listener as liveness: they show only that the
 * remote event loop runs, not that its protocol thread does.
 */
final class Link implements Phase {
    private static final int NOTES_MAX = 64;
    private static final Logger LOG = RelayedLogger.of(NettyTransport.class);

    /** The minimum idle timeout, so that a process pause does not break links when the follower timeout is short. */
    private static final long SILENCE_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

    /**
     * The buffers that a link writes before the event loop reads and serves other links. Encryption can be slower than
     * the socket, which then never pushes back.
     */
    private static final int BUFFERS_PER_TURN = 4;

    private static final Wire.Frame PING =
            Wire.Frame.newBuilder().setPing(Wire.Ping.getDefaultInstance()).build();

    /** Receives the result of a ping. */
    interface PingCallback {
        void alive(boolean alive);
    }

    final PeerConnector connector;
    final long number;
    final Hello theirs;

    /** The number of the hello that created this link. A lower number from the same process marks a stale hello. */
    final long helloNumber;

    /** The other side's rank at its last pong. Confined to the event loop. */
    ProcessRank rank = ProcessRank.EMPTY;

    final long upSinceNanos = System.nanoTime();

    private final Connection connection;
    private final Channel channel;
    private final EventLoop loop;
    private final long queueBytesMax;
    private final long heardEveryNanos;
    private final long silenceNanos;

    // Shared with the threads that send.
    private final ConcurrentLinkedQueue<Message> inbox = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean drainDue = new AtomicBoolean();
    private final AtomicBoolean overflowed = new AtomicBoolean();
    private final Runnable drain = this::drain;

    // Confined to the event loop.
    private final OutboundLanes lanes = new OutboundLanes();
    private final List<PingCallback> pendingPings = new ArrayList<>();
    private List<Message> received = new ArrayList<>();
    private final ArrayDeque<Wire.Frame> notesOwed = new ArrayDeque<>();
    private boolean draining;
    private boolean awaitingTurn;
    private boolean pongOwed;
    private Wire.@Nullable Frame addressesOwed;
    private Wire.@Nullable Frame hintsOwed;
    private boolean down;
    private long heardNanos = System.nanoTime();

    /** The current payload limit, which may exceed the one of the handshake. Set before the link is published. */
    IntSupplier payloadBytesMax = () -> 0;

    Link(
            PeerConnector connector,
            long number,
            Hello mine,
            Hello theirs,
            long helloNumber,
            Connection connection,
            long queueBytesMax) {
        this.connector = connector;
        this.number = number;
        this.theirs = theirs;
        this.helloNumber = helloNumber;
        this.connection = connection;
        this.channel = connection.channel();
        this.loop = channel.eventLoop();
        // One payload of the maximum size must not overflow the queue.
        this.queueBytesMax = Math.max(queueBytesMax, 4L * mine.payloadBytesMax());
        this.heardEveryNanos = mine.heartbeat().toNanos() / 4;
        this.silenceNanos =
                Math.max(SILENCE_NANOS_MIN, 3 * mine.followerTimeout().toNanos());
    }

    /** Starts the idle check. */
    void start() {
        checkSilence();
    }

    @Nullable
    SocketAddress remote() {
        return connection.remote();
    }

    /** Returns whether this side made the connection. */
    boolean isOutbound() {
        return channel.parent() == null;
    }

    /** Returns false for a loopback address that comes from another machine. */
    boolean canReach(PeerAddress received) {
        return !AddressCodec.isLoopback(received)
                || (remote() instanceof InetSocketAddress remote
                        && remote.getAddress().isLoopbackAddress());
    }

    // ---- Writing

    /** Sends an {@code Addresses} frame. It replaces one that is still waiting, so a stalled link keeps only one. */
    void announce(Wire.Frame addresses) {
        addressesOwed = addresses;
        writable();
    }

    /** Sends a frame with address hints. It too replaces one that is still waiting. */
    void hint(Wire.Frame hints) {
        hintsOwed = hints;
        writable();
    }

    /** Sends a note, or drops it if too many wait for a stalled link. Thread-safe. */
    void sendNote(Wire.Frame note) {
        execute(() -> {
            if (notesOwed.size() < NOTES_MAX) {
                notesOwed.add(note);
                writable();
            }
        });
    }

    /** Sends a message. Thread-safe. */
    void send(Message message) {
        if (overflowed.get()) {
            // A message was dropped and the link is about to break. Sending a later one would leave a gap.
            return;
        }
        long queued = queuedBytes.addAndGet(OutboundLanes.weigh(message));
        if (queued > queueBytesMax && queued > 4L * payloadBytesMax.getAsInt()) {
            if (overflowed.compareAndSet(false, true)) {
                execute(() -> breakHere("more than " + queueBytesMax
                        + " bytes are queued for sending; the other side or the network is too slow"));
            }
            return;
        }
        inbox.add(message);
        if (drainDue.compareAndSet(false, true)) {
            execute(drain);
        }
    }

    private void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            // The transport, and with it this link, was closed during the call.
            LOG.trace("[{}] The event loop of the link to peer {} has ended", theirs.cluster(), connector.peer, e);
        }
    }

    private void drain() {
        // Clear the flag before reading the inbox, so that a later message schedules another drain.
        drainDue.set(false);
        writable();
    }

    @Override
    public void writable() {
        if (draining || awaitingTurn || down) {
            return;
        }
        draining = true;
        try {
            boolean written = true;
            for (int buffers = 0; written && !down && channel.isWritable(); buffers++) {
                if (buffers >= BUFFERS_PER_TURN && takeInbox()) {
                    awaitTurn();
                    break;
                }
                written = pongOwed;
                if (pongOwed) {
                    pongOwed = false;
                    connection.send(connector.pong());
                }
                Wire.Frame addresses = addressesOwed;
                if (addresses != null) {
                    addressesOwed = null;
                    connection.send(addresses);
                }
                Wire.Frame hints = hintsOwed;
                if (hints != null) {
                    hintsOwed = null;
                    connection.send(hints);
                }
                while (!down && !notesOwed.isEmpty()) {
                    connection.send(notesOwed.remove());
                }
                // Flush after each buffer, so that the socket takes its bytes and it can be filled again.
                if (!down && takeInbox()) {
                    writeSome();
                    written = true;
                }
                if (written) {
                    channel.flush();
                }
            }
        } catch (RuntimeException | Error e) {
            // For example, no memory for a buffer. A dequeued message may be lost, so the link must break. Break it
            // before logging, which may also run out of memory.
            breakHere("a message could not be written: " + e);
            LOG.error(
                    "[{}] Could not write a message to peer {}; the link was broken",
                    theirs.cluster(),
                    connector.peer,
                    e);
        } finally {
            draining = false;
        }
    }

    /** Continues writing later. Unlike a plain task, a scheduled one runs only after the loop has polled for I/O. */
    private void awaitTurn() {
        awaitingTurn = true;
        var _ = loop.schedule(
                () -> {
                    awaitingTurn = false;
                    writable();
                },
                0,
                TimeUnit.NANOSECONDS);
    }

    private boolean takeInbox() {
        for (Message message = inbox.poll(); message != null; message = inbox.poll()) {
            lanes.add(message);
        }
        return !lanes.isEmpty();
    }

    /** Fills and writes one buffer. Urgent messages that arrive meanwhile go ahead of the remaining pieces. */
    private void writeSome() {
        ByteBuf out = emptyBuffer();
        try {
            while (out.readableBytes() < OutboundLanes.PIECE_BYTES && takeInbox()) {
                queuedBytes.addAndGet(-lanes.writeNext(out));
            }
        } catch (RuntimeException | Error e) {
            out.release();
            throw e;
        }
        // A write failure is reported through exceptionCaught.
        var _ = channel.write(out, channel.voidPromise());
    }

    /** A link with unsent bytes gets a buffer of the right size, so that it holds at most one of the loop's. */
    private ByteBuf emptyBuffer() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        if (unsent != null && unsent.totalPendingWriteBytes() == 0) {
            return LoopBuffer.SEND.take(channel.alloc());
        }
        int expected = (int) Math.min(queuedBytes.get(), OutboundLanes.PIECE_BYTES) + 2 * OutboundLanes.MESSAGE_BYTES;
        return channel.alloc().directBuffer(expected);
    }

    // ---- Reading

    @Override
    public void preface(int min, int max) throws MalformedFrameException {
        throw new MalformedFrameException("Received a second preface");
    }

    @Override
    public void frame(Wire.Frame frame, byte[] raw) throws MalformedFrameException {
        switch (frame.getBodyCase()) {
            case PING -> {
                // Send one pong for all pending pings once the channel is writable, so that a peer that pings without
                // reading cannot exhaust this side's memory.
                pongOwed = true;
                writable();
            }
            case PONG -> {
                if (frame.getPong().hasHints()) {
                    connector.hinted(this, frame.getPong().getHints());
                } else if (frame.getPong().hasNote()) {
                    connector.note(this, frame.getPong().getNote().toByteArray());
                } else {
                    rank = ProcessRank.of(frame.getPong().getClaim());
                    completePings(true);
                }
            }
            case ADDRESSES -> connector.announced(this, frame.getAddresses());
            case GOODBYE -> onGoodbye(frame.getGoodbye());
            default -> {
                Message message = MessageDecoder.decode(connector.peer, frame, raw);
                progress();
                received.add(message);
            }
        }
    }

    @Override
    public void readComplete() {
        if (!received.isEmpty()) {
            List<Message> messages = received;
            received = new ArrayList<>();
            connector.messages(this, messages);
        }
    }

    @Override
    public void progress() {
        long now = System.nanoTime();
        if (now - heardNanos >= heardEveryNanos) {
            heardNanos = now;
            connector.heard(this);
        }
    }

    private void onGoodbye(Wire.Goodbye goodbye) {
        connection.close();
        goDown(LinkLoss.RESET, "peer " + connector.peer + " broke the link: " + ValueCodec.text(goodbye.getWhy()));
    }

    // ---- Liveness and closing

    /** Pings the other side and reports to {@code callback} whether it responded in time. */
    void ping(long withinNanos, PingCallback callback) {
        pendingPings.add(callback);
        connection.send(PING);
        checkAfter(withinNanos, () -> {
            if (pendingPings.remove(callback)) {
                callback.alive(false);
            }
        });
    }

    /**
     * Runs {@code check} after a delay. If the timer fires late, for example after a process pause, the response may be
     * waiting unread in the socket, so the check is postponed. That happens only once, so that an overloaded machine
     * still reaches a decision.
     */
    private void checkAfter(long nanos, Runnable check) {
        long due = System.nanoTime() + nanos;
        var _ = loop.schedule(
                () -> {
                    if (System.nanoTime() - due > nanos / 2) {
                        var _ = loop.schedule(check, nanos / 2, TimeUnit.NANOSECONDS);
                    } else {
                        check.run();
                    }
                },
                nanos,
                TimeUnit.NANOSECONDS);
    }

    private void completePings(boolean alive) {
        List<PingCallback> all = List.copyOf(pendingPings);
        pendingPings.clear();
        for (PingCallback callback : all) {
            callback.alive(alive);
        }
    }

    private void checkSilence() {
        if (down) {
            return;
        }
        long silent = System.nanoTime() - connection.lastReadNanos();
        if (silent >= silenceNanos) {
            breakHere("nothing received for " + TimeUnit.NANOSECONDS.toMillis(silent) + " ms");
            return;
        }
        // Schedule the next check first, because sending the ping may run out of memory.
        checkAfter(silenceNanos / 4, this::checkSilence);
        if (silent >= silenceNanos / 2) {
            connection.send(PING);
        }
    }

    @Override
    public void lost(String reason) {
        goDown(LinkLoss.RESET, reason);
    }

    @Override
    public void malformed(MalformedFrameException cause) {
        breakHere("received a malformed frame. " + cause.getMessage());
    }

    @Override
    public void tlsFailed(String reason) {
        breakHere(reason);
    }

    /** Breaks the link as {@link LinkLoss#BROKEN_HERE} and sends the reason to the other side. */
    void breakHere(String reason) {
        breakAs(LinkLoss.BROKEN_HERE, reason);
    }

    /** Breaks the link and sends the reason to the other side. */
    void breakAs(LinkLoss loss, String reason) {
        if (!down) {
            try {
                connection.send(Wire.Frame.newBuilder()
                        .setGoodbye(Wire.Goodbye.newBuilder().setWhy(ValueCodec.text(reason)))
                        .build());
            } finally {
                // Close even if there was no memory for the goodbye frame.
                connection.close();
                goDown(loss, reason);
            }
        }
    }

    private void goDown(LinkLoss loss, String reason) {
        if (!down) {
            down = true;
            try {
                readComplete();
            } finally {
                // Even if the delivery fails. Otherwise the connector would keep this link and never reconnect.
                connector.linkDown(this, loss, reason);
                // Not clear(), which links a lambda on its first use: in the middle of a failover.
                while (!inbox.isEmpty()) {
                    inbox.poll();
                }
                completePings(false);
            }
        }
    }
}
