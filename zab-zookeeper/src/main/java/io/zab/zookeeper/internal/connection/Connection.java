package io.zab.zookeeper.internal.connection;

import io.zab.concurrent.RelayedLogger;
import io.zab.zookeeper.internal.auth.Logins;
import io.zab.zookeeper.internal.session.OwnedSession;
import io.zab.zookeeper.internal.wire.ConnectRequest;
import io.zab.zookeeper.internal.wire.JuteReader;
import io.zab.zookeeper.internal.wire.MalformedException;
import io.zab.zookeeper.internal.wire.Reply;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One client's connection: its frames, its backpressure and its end. */
public final class Connection implements OwnedSession.Attachment {
    /** ZooKeeper's default {@code jute.maxbuffer}. */
    public static final int FRAME_BYTES_MAX = 0xfffff;

    private static final Logger LOG = RelayedLogger.of(Connection.class);
    private static final long HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** While requests wait, the socket is still read up to here, so that the server sees pings and its end. */
    private static final int READ_AHEAD_BYTES = 16 * 1024;

    /** The read that completes a request can bring this much of the following ones. */
    private static final int READ_BYTES_MAX = 64 * 1024;

    /** The length of a request without a body, such as a ping. It needs no turn. */
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    private static final int PLAIN_BYTES = 4 * 1024;
    private static final int SECURE_BYTES = 12 * 1024;
    private static final int SECURE_HANDSHAKE_BYTES = 48 * 1024;
    private static final int WATCH_SLOT_BYTES = 8;

    private enum Phase {
        /** Waits for the first frame. */
        NEW,
        /** The handshake waits for the log. */
        CONNECTING,
        OPEN,
        /** Sends its last bytes, then closes. */
        FINISHING,
        CLOSED
    }

    final ClientChannel channel;
    final Map<String, Watches.Watch> watches = new HashMap<>();
    final long establishedMillis;
    final ClientMemory.Account account = new ClientMemory.Account();
    /** The size of its watched paths, shared or not. It decides which connection closes at the limit. */
    long watchBytes;
    /** The table of {@link #watches} does not shrink. */
    int watchesPeak;

    long lastChange;
    long received;
    long sent;
    boolean flushQueued;
    boolean waitsForTurn;
    long lastTurnNanos;

    private final Frontend server;
    private final FrameBuffer input = new FrameBuffer();
    private final Output output;
    private Phase phase = Phase.NEW;
    private long deadline;
    private @Nullable Pipeline pipeline;
    private boolean reading = true;
    private boolean processing;
    /** Above this many unsent bytes, the server handles no request. It changes only when they are sent. */
    private int share = ClientMemory.SMALL_BYTES;
    /** Whether the first frame in the input has asked for a reservation. */
    private boolean receivingLarge;

    private long inputMovedAt;
    private long outputMovedAt;

    Connection(Frontend server, ClientChannel channel) {
        this.server = server;
        this.channel = channel;
        this.output = new Output(server.memory().chunks, server.settings().clientBytesMax(), server.requestBytesMax());
        this.deadline = server.now() + HANDSHAKE_NANOS;
        this.establishedMillis = server.host().wallMillis();
    }

    // ---- Events of the socket. The caller flushes the frontend afterwards.

    void onAccepted() {
        server.memory().onAccepted(this);
        changed();
    }

    /** Returns how many bytes the socket should read at once. */
    public int readBytesMax() {
        return account.reserved() > 0
                ? READ_BYTES_MAX
                : Math.min(READ_BYTES_MAX, server.memory().share());
    }

    public void onBytes(ByteBuffer bytes) {
        if (phase != Phase.FINISHING && phase != Phase.CLOSED) {
            server.advance();
            inputMovedAt = server.now();
            input.append(bytes, receivingLarge ? account.reserved() : 0);
            process();
            // A socket delivers many reads before the next flush.
            updateReading();
        }
    }

    public void onSent() {
        server.advance();
        noteSending();
        if (pipeline != null && input.size() > 0) {
            // The client reads, and its waiting requests hold its pings back or replace them.
            pipeline.session().onHeard();
        }
        process();
    }

    /** A blocked socket sends long after it got the bytes, and its client feels connected for as long. */
    private void noteSending() {
        if (pipeline != null) {
            pipeline.session().onSent();
        }
    }

    /** The client sends nothing more. It may still read a last reply, as {@code echo stat | nc} does. */
    public void onEndOfInput() {
        if (phase != Phase.FINISHING) {
            onClosed();
        }
    }

    public void onClosed() {
        close("the client has closed it");
    }

    // ---- Input

    /** Answers what can be answered, and handles the frames that are complete. */
    void process() {
        if (processing || phase == Phase.CLOSED) {
            return;
        }
        processing = true;
        try {
            if (phase == Phase.OPEN) {
                Objects.requireNonNull(pipeline).answerReady();
            }
            boolean more = true;
            while (more && acceptsFrames() && input.size() >= Integer.BYTES) {
                more = handleFrame();
            }
            if (phase == Phase.OPEN && !acceptsFrames()) {
                answerWaitingPings(Objects.requireNonNull(pipeline));
            }
            if (phase == Phase.OPEN) {
                reserveInput(Objects.requireNonNull(pipeline), !more);
            }
        } catch (MalformedException e) {
            refuse("it sent a malformed frame: " + e.getMessage());
        } finally {
            processing = false;
            server.turns().stopTiming();
        }
        changed();
    }

    /** A large request keeps its reservation until the log has taken it or it is answered. */
    private void reserveInput(Pipeline requests, boolean incomplete) {
        if (receivingLarge) {
            return;
        }
        if (!requests.holdsRequest()) {
            server.memory().releaseRequest(this);
        }
        if (incomplete && input.size() >= READ_AHEAD_BYTES) {
            receivingLarge = true;
            server.memory().reserveRequest(this, (long) input.peekInt() + READ_BYTES_MAX);
        }
        if (input.capacity() > (receivingLarge ? account.reserved() : share)) {
            input.trim();
        }
    }

    /** A ping overtakes the requests that backpressure holds, so that neither side takes the other for dead. */
    private void answerWaitingPings(Pipeline requests) {
        for (int pings = requests.hasReceivedLast() ? 0 : input.removePings(); pings > 0; pings--) {
            countReceived();
            requests.ping();
        }
    }

    private void countReceived() {
        received++;
        server.counters().received++;
    }

    private boolean acceptsFrames() {
        return phase == Phase.NEW
                || (phase == Phase.OPEN
                        && !waitsForTurn
                        && !isCongested()
                        && Objects.requireNonNull(pipeline).acceptsRequests());
    }

    /** Returns false if the frame is incomplete. */
    private boolean handleFrame() throws MalformedException {
        int length = input.peekInt();
        int limit = phase == Phase.NEW ? FRAME_BYTES_MAX : server.requestBytesMax();
        if (length < 0 || length > limit) {
            String answer = phase == Phase.NEW ? server.words().answer(length) : null;
            if (answer == null) {
                throw new MalformedException("its length is " + length + ", and the limit is " + limit
                        + (phase == Phase.NEW
                                ? ". Check that the client uses TLS only on the secure port"
                                : ". Raise " + server.host().nameSettings("requestBytesMax on all nodes")));
            }
            output.addText(answer);
            finish();
            return false;
        }
        if (input.size() < Integer.BYTES + length) {
            return false;
        }
        if (pipeline != null && length > HEADER_BYTES && !server.turns().admit(this)) {
            return true;
        }
        JuteReader frame = input.take(length);
        receivingLarge = false;
        countReceived();
        if (pipeline != null) {
            pipeline.receive(frame);
        } else {
            ConnectRequest request = ConnectRequest.read(frame);
            phase = Phase.CONNECTING;
            server.memory().onHandshake(this);
            server.handshakes().begin(this, request);
        }
        return true;
    }

    /** Ends the handshake. Frames that the client has sent meanwhile are handled after the reply. */
    void open(OwnedSession session, Logins logins, Reply.Body reply) {
        phase = Phase.OPEN;
        pipeline = new Pipeline(server, this, session, logins);
        session.attach(this);
        send(reply);
        process();
    }

    @Nullable
    Pipeline pipeline() {
        return pipeline;
    }

    boolean isReading() {
        return reading;
    }

    boolean isClosed() {
        return phase == Phase.CLOSED;
    }

    @Override
    public boolean isHeldBack() {
        return pipeline != null
                && (waitsForTurn || pipeline.waitsForLog() || server.memory().isWaiting(this))
                && !isCongested();
    }

    // ---- Output

    boolean isCongested() {
        return output.encodedBytes() + channel.unsentBytes() > share;
    }

    long unsentBytes() {
        return output.size() + channel.unsentBytes();
    }

    long outputStalledFor() {
        return channel.unsentBytes() == 0 ? 0 : server.now() - outputMovedAt;
    }

    /** Returns for how long the client has kept a reservation from being used. */
    long inputStalledFor() {
        if (account.reserved() == 0) {
            return 0;
        }
        return receivingLarge && reading ? server.now() - inputMovedAt : outputStalledFor();
    }

    /** Queues a frame, and returns false if it is too large. */
    boolean send(Reply.Body frame) {
        if (phase == Phase.FINISHING || phase == Phase.CLOSED) {
            return true;
        }
        boolean fits = output.add(frame);
        countSent();
        changed();
        return fits;
    }

    /** Queues an event. The caller enforces the memory limit once the watches have fired. */
    void sendEvent(Chunks.Chunk frame) {
        if (phase == Phase.OPEN) {
            output.addShared(frame);
            countSent();
            server.connections().queueFlush(this);
            charge();
        }
    }

    private void countSent() {
        sent++;
        server.counters().sent++;
    }

    private void changed() {
        if (phase != Phase.CLOSED) {
            if (needsTicks()) {
                server.connections().waitForTick(this);
            }
            server.connections().queueFlush(this);
            charge();
            server.memory().enforceLimit();
        }
    }

    /** Sends the queued frames. Returns false if they must wait for the lease. */
    boolean flush() {
        if (phase == Phase.CLOSED) {
            return true;
        }
        // A blocked socket gets no further write, because each would cost more memory than a small frame.
        while (output.size() > 0 && channel.unsentBytes() == 0) {
            OwnedSession session = pipeline == null ? null : pipeline.openSession();
            if (session != null && !server.owner().maySend(session)) {
                updateReading();
                charge();
                return false;
            }
            boolean wasCongested = isCongested();
            share = server.memory().share();
            long queued = output.size();
            output.sendTo(channel, share);
            if (session != null) {
                // The process may have paused since it last read the clock.
                server.advance();
                session.onSent();
            }
            outputMovedAt = server.now();
            if (wasCongested && !isCongested()) {
                server.connections().resumeLater(this);
            }
            if (!server.turns().countSent(queued - output.size()) && output.size() > 0) {
                server.connections().resumeLater(this);
                break;
            }
        }
        if (phase == Phase.FINISHING && unsentBytes() == 0) {
            close("it has sent its last reply");
        } else {
            updateReading();
            charge();
        }
        return true;
    }

    private void updateReading() {
        boolean wanted = input.size() < READ_AHEAD_BYTES
                || phase == Phase.NEW
                || (receivingLarge && account.reserved() > 0 && acceptsFrames());
        if (wanted != reading && phase != Phase.CLOSED) {
            reading = wanted;
            inputMovedAt = server.now();
            channel.setReading(wanted);
        }
    }

    private void charge() {
        int socket = !channel.isSecure() ? PLAIN_BYTES : phase == Phase.NEW ? SECURE_HANDSHAKE_BYTES : SECURE_BYTES;
        server.memory()
                .charge(
                        this,
                        socket + (long) WATCH_SLOT_BYTES * watchesPeak,
                        input.capacity() + (pipeline == null ? 0 : pipeline.bytes()),
                        output.ownBytes() + channel.unsentBytes());
    }

    // ---- The end

    /** Closes once the queued frames are sent. */
    void finish() {
        if (phase != Phase.CLOSED) {
            phase = Phase.FINISHING;
            deadline = server.now() + HANDSHAKE_NANOS;
            input.clear();
            server.memory().leaveLines(this);
            changed();
        }
    }

    /** An open connection without requests has no deadline, and cannot be held back. */
    boolean needsTicks() {
        return phase != Phase.OPEN
                || input.size() > 0
                || Objects.requireNonNull(pipeline).size() > 0;
    }

    /** Checks the deadline, and answers a ping that the client's waiting requests hold back or replace. */
    void tick() {
        if (isHeldBack()) {
            Pipeline requests = Objects.requireNonNull(pipeline);
            requests.session().onHeard();
            if (phase == Phase.OPEN
                    && (!reading || waitsForTurn || server.memory().isWaiting(this))
                    && output.size() == 0
                    && requests.session().isPingDue()) {
                requests.ping();
            }
        }
        if ((phase == Phase.NEW || phase == Phase.FINISHING) && server.now() - deadline >= 0) {
            close(phase == Phase.NEW ? "it sent no handshake in time" : "it did not read its last reply in time");
        }
    }

    /** Closes for a reason that an operator should see. */
    public void refuse(String reason) {
        if (phase != Phase.CLOSED) {
            server.warn("Closed the ZooKeeper connection from " + channel.remoteAddress() + " because " + reason);
            close(reason);
        }
    }

    @Override
    public void close(String reason) {
        if (phase == Phase.CLOSED) {
            return;
        }
        LOG.debug("The ZooKeeper connection from {} ends because {}", channel.remoteAddress(), reason);
        phase = Phase.CLOSED;
        if (channel.unsentBytes() > 0) {
            noteSending();
        }
        input.clear();
        output.discard();
        if (pipeline != null) {
            pipeline.abandon();
        }
        channel.close();
        server.turns().remove(this);
        server.memory().onClosed(this);
        server.connections().onClosed(this);
    }
}
