package io.zab.zookeeper.internal.connection;

import io.zab.zookeeper.internal.auth.Identities;
import io.zab.zookeeper.internal.auth.Logins;
import io.zab.zookeeper.internal.session.Host;
import io.zab.zookeeper.internal.session.OwnedSession;
import io.zab.zookeeper.internal.session.WriteWindow;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.CommandFormat;
import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.JuteReader;
import io.zab.zookeeper.internal.wire.MalformedException;
import io.zab.zookeeper.internal.wire.OpCode;
import io.zab.zookeeper.internal.wire.Reply;
import io.zab.zookeeper.internal.wire.Request;
import io.zab.zookeeper.internal.wire.RequestDecoder;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one session's connection. Writes are proposed as they arrive, but every reply waits for the earlier
 * ones. A read sees the connection's earlier writes and none of its later ones.
 */
final class Pipeline {
    private static final int REQUESTS_MAX = 1000;
    private static final int BYTES_MAX = 4 << 20;
    private static final int REQUEST_BYTES = 128;
    /** A decoded request is up to this many times larger than its frame, as a list of short paths is. */
    private static final int DECODED_FACTOR = 11;

    /** A longer read waits undecoded. */
    private static final int DECODED_BYTES_MAX = 256;

    private static final int PING_XID = -2;

    /** A request without a reply. */
    private static final class Pending {
        final int xid;
        final long receivedAt;
        int opCode;
        int retained;
        int bytes;
        /** The number of a proposed request; 0 for any other. */
        int sequence;

        long barrier;
        /** Null while a proposed request waits for the log. */
        @Nullable
        Supplier<Reply> answer;

        boolean isLast;
        /** Whether the connection closes in place of a reply. */
        boolean movesClient;
        /** The expected size of a read's reply. */
        int replyBytes;
        /** A proposed write's part of the window. */
        int work;

        Pending(int xid, long receivedAt) {
            this.xid = xid;
            this.receivedAt = receivedAt;
        }
    }

    private record UnsubmittedWrite(Pending pending, byte[] command, int work, boolean onlyDeletes) {}

    final ReplyStats replies;

    private final Frontend server;
    private final Connection connection;
    private final OwnedSession session;
    private final Logins logins;
    private final ArrayDeque<Pending> queue = new ArrayDeque<>();
    private @Nullable UnsubmittedWrite unsubmitted;
    /** The memory of the decoded requests in the queue. */
    private long retainedBytes;
    /** Also counts the queued writes and the expected replies. It decides when to stop reading. */
    private long bytes;

    /** The expected replies to the queued reads since the last write. The next write forces them out, outside any turn. */
    private int forcedBytes;

    private int largestWrite;
    private int lastSequence;
    private int receivedOpCode;
    private boolean lastReceived;
    private boolean sessionClosed;
    private boolean waitsForMemory;
    private boolean loggingIn;

    Pipeline(Frontend server, Connection connection, OwnedSession session, Logins logins) {
        this.server = server;
        this.connection = connection;
        this.session = session;
        this.logins = logins;
        this.replies = new ReplyStats(server.now());
    }

    OwnedSession session() {
        return session;
    }

    /** Returns null once the client has closed its session. The last reply then needs no lease. */
    @Nullable
    OwnedSession openSession() {
        return sessionClosed ? null : session;
    }

    Identities identities() {
        return logins.identities();
    }

    boolean isAdmitted() {
        return logins.isAdmitted();
    }

    int size() {
        return queue.size();
    }

    long pendingSyncs() {
        return queue.stream().filter(each -> each.opCode == OpCode.SYNC).count();
    }

    long bytes() {
        return 2L * logins.encoded().length
                + (long) REQUEST_BYTES * queue.size()
                + (unsubmitted == null ? 0 : unsubmitted.command().length)
                + retainedBytes;
    }

    boolean acceptsRequests() {
        return !lastReceived && !loggingIn && !holdsRequest() && queue.size() < REQUESTS_MAX && bytes < BYTES_MAX;
    }

    /** Returns whether a write waits for capacity, or reads wait while memory is scarce. */
    boolean holdsRequest() {
        return unsubmitted != null
                || waitsForMemory
                || (retainedBytes > 0 && server.memory().isScarce());
    }

    boolean hasReceivedLast() {
        return lastReceived;
    }

    boolean waitsForLog() {
        return !acceptsRequests() && !queue.isEmpty();
    }

    // ---- Requests

    void receive(JuteReader frame) throws MalformedException {
        session.onHeard();
        int xid = frame.readInt();
        int opCode = frame.readInt();
        receivedOpCode = opCode;
        if (!logins.isAdmitted() && opCode != OpCode.AUTH && opCode != OpCode.SASL && opCode != OpCode.CLOSE_SESSION) {
            server.warn("Refused the ZooKeeper client at " + connection.channel.remoteAddress()
                    + ". It must first log in with one of "
                    + server.settings().credentials().policy().requiredSchemes());
            answerInOrder(xid, Reply.failed(ErrorCode.LOGIN_REQUIRED), true);
            return;
        }
        ByteBuffer body = frame.rest();
        Request request;
        try {
            request = RequestDecoder.decode(opCode, frame);
        } catch (MalformedException e) {
            if (opCode == OpCode.AUTH) {
                throw e;
            }
            answerInOrder(xid, Reply.failed(ErrorCode.MARSHALLING_ERROR), false);
            return;
        }
        switch (request) {
            case Request.Read read -> read(xid, read, opCode, body);
            case Request.Write write -> write(xid, write, opCode, body);
            case Request.Sync sync -> {
                Pending pending = enqueue(xid, 2 * body.remaining(), 0);
                pending.barrier = server.owner().barriers().request();
                pending.answer = () -> Reply.of(out -> out.writeString(sync.path()));
                answerReady();
            }
            case Request.Auth auth -> {
                boolean accepted = logins.authenticate(auth);
                connection.send(Output.reply(xid, 0, accepted ? Reply.OK : Reply.failed(ErrorCode.AUTH_FAILED)));
                if (!accepted) {
                    connection.finish();
                }
            }
            case Request.SaslToken token -> logIn(xid, Objects.requireNonNullElse(token.token(), new byte[0]));
            case Request.Plain.PING -> ping();
            case Request.Plain.CLOSE_SESSION -> closeSession(xid);
            case Request.Plain.RECONFIG -> answerInOrder(xid, Reply.failed(ErrorCode.RECONFIG_DISABLED), false);
            case Request.Plain.UNKNOWN -> answerInOrder(xid, Reply.failed(ErrorCode.UNIMPLEMENTED), true);
        }
    }

    /** Kerberos reads its keytab, which may block. Later requests wait, because they need the identity. */
    private void logIn(int xid, byte[] token) {
        loggingIn = true;
        if (server.settings().credentials().kerberos() == null) {
            onLoginStep(xid, logins.evaluate(token));
        } else if (!server.host()
                .tryBlocking(token.length, () -> logins.evaluate(token), step -> onLoginStep(xid, step))) {
            connection.refuse("too many Kerberos logins are waiting, or no thread is available for them");
        }
    }

    private void onLoginStep(int xid, Logins.Step step) {
        loggingIn = false;
        if (!connection.isClosed()) {
            Reply reply = logins.conclude(
                    step,
                    reason -> server.warn(
                            "The SASL login from " + connection.channel.remoteAddress() + " failed: " + reason));
            answerInOrder(xid, reply, reply.error() != ErrorCode.OK);
            connection.process();
        }
    }

    void ping() {
        replies.add(OpCode.PING, PING_XID, server.state().zxid(), server.now(), server.now());
        session.onHeard();
        connection.send(Output.reply(PING_XID, server.state().zxid(), Reply.OK));
    }

    private void read(int xid, Request.Read request, int opCode, ByteBuffer body) {
        Identities caller = logins.identities();
        if (queue.isEmpty() && !server.memory().isScarce()) {
            reply(receivedOpCode, xid, server.now(), server.reads().answer(request, connection, session.id(), caller));
            return;
        }
        // A later write forces this reply out, so its size must count before that write is read.
        int present = server.reads().expectedBytes(request, session.id());
        int expected = Math.max(largestWrite, present);
        int length = body.remaining();
        boolean decoded = length <= DECODED_BYTES_MAX;
        Supplier<Request.Read> kept = decoded ? () -> request : decodeLater(opCode, body);
        Pending pending = enqueue(xid, decoded ? DECODED_FACTOR * length : length, expected);
        pending.replyBytes = expected;
        forcedBytes = (int) Math.min(bytes, (long) forcedBytes + present);
        server.memory().expectedBytes += expected;
        pending.answer = () -> server.reads().answer(kept.get(), connection, session.id(), caller);
        answerReady();
    }

    private static Supplier<Request.Read> decodeLater(int opCode, ByteBuffer body) {
        byte[] copy = new byte[body.remaining()];
        body.get(body.position(), copy);
        return () -> {
            try {
                return (Request.Read) RequestDecoder.decode(opCode, new JuteReader(copy, 0, copy.length));
            } catch (MalformedException e) {
                throw new IllegalStateException("a request that was decoded before is malformed", e);
            }
        };
    }

    private void write(int xid, Request.Write request, int opCode, ByteBuffer body) {
        Pending pending = enqueue(xid, 0, body.remaining());
        pending.sequence = nextSequence();
        largestWrite = Math.max(largestWrite, body.remaining());
        byte[] command = CommandFormat.encodeWrite(
                session.id(),
                session.generation(),
                pending.sequence,
                server.treeLimit().bytesMaxFor(request, body.remaining()),
                logins.encoded(),
                opCode,
                body);
        int operations = request instanceof Request.Multi multi ? multi.parts().size() : 1;
        unsubmitted = new UnsubmittedWrite(
                pending,
                command,
                WriteWindow.workOf(operations, command.length + forcedBytes),
                LowDisk.onlyDeletes(request));
        forcedBytes = 0;
        // A write that passed the waiting ones could take the capacity that a large one needs, for ever.
        if (server.connections().anyWaitsForCapacity() || !retryWrite()) {
            server.connections().waitForCapacity(connection);
        } else if (pending.answer != null) {
            answerReady();
        }
    }

    /** Proposes the write that the node had no capacity for. Returns whether none is left. */
    boolean retryWrite() {
        UnsubmittedWrite write = unsubmitted;
        if (write == null || !server.owner().window().isOpen()) {
            return write == null;
        }
        Pending pending = write.pending();
        Consumer<Host.Outcome> failed = outcome -> onFailed(pending, outcome);
        boolean proposed = server.host().tryWrite(write.command(), failed);
        if (!proposed && server.host().isDiskLow()) {
            if (write.onlyDeletes()) {
                proposed = server.lowDisk().tryDelete(write.command(), failed);
            } else {
                failForLowDisk(pending);
                // No later write may follow one that gets no reply.
                lastReceived = server.lowDisk().tryMove(session.id());
                pending.movesClient = lastReceived;
                unsubmitted = null;
            }
        }
        if (proposed) {
            pending.work = write.work();
            server.owner().window().add(pending.work);
            unsubmitted = null;
        }
        return unsubmitted == null;
    }

    private void failForLowDisk(Pending pending) {
        server.warn(
                "Refused a ZooKeeper write because the disk is low or has lost files. The node's own warning says which");
        pending.answer = () -> Reply.failed(ErrorCode.SYSTEM_ERROR);
    }

    private void closeSession(int xid) {
        Pending pending = enqueue(xid, 0, 0);
        pending.sequence = nextSequence();
        pending.isLast = true;
        lastReceived = true;
        Command close = new Command.Close(session.id(), session.generation(), pending.sequence);
        server.owner().outbox().send(() -> close, outcome -> {
            if (outcome != Host.Outcome.APPLIED) {
                connection.close("its session could not be closed");
            }
        });
    }

    private int nextSequence() {
        lastSequence = lastSequence == Integer.MAX_VALUE ? 1 : lastSequence + 1;
        return lastSequence;
    }

    private void answerInOrder(int xid, Reply reply, boolean isLast) {
        Pending pending = enqueue(xid, 0, 0);
        pending.answer = () -> reply;
        pending.isLast = isLast;
        lastReceived = isLast;
        answerReady();
    }

    private Pending enqueue(int xid, int retained, int expected) {
        Pending pending = new Pending(xid, server.now());
        pending.opCode = receivedOpCode;
        pending.retained = retained;
        pending.bytes = pending.retained + expected;
        bytes += pending.bytes;
        retainedBytes += pending.retained;
        server.memory().expectedBytes += retained;
        queue.add(pending);
        server.counters().outstanding++;
        return pending;
    }

    // ---- Replies

    /** Answers the requests at the head of the queue that wait for nothing. */
    void answerReady() {
        if (connection.isCongested()) {
            stopWaitingForMemory();
        }
        for (Pending head = queue.peek();
                head != null && head.answer != null && !connection.isCongested();
                head = queue.peek()) {
            if (!server.owner().barriers().hasPassed(head.barrier)) {
                server.connections().waitForBarrier(connection);
                return;
            }
            if (head.retained > 0 && !server.turns().admit(connection)) {
                return;
            }
            waitsForMemory = !server.memory().admitReply(connection, head.replyBytes);
            if (waitsForMemory) {
                return;
            }
            answerHead(head.answer.get());
        }
    }

    private void stopWaitingForMemory() {
        if (waitsForMemory) {
            waitsForMemory = false;
            server.memory().leaveReplyLine(connection);
        }
    }

    /**
     * Answers everything before a write that has been applied, from the state before it. That write began after any sync
     * in front of it, and so replaces its barrier. An earlier write that is still here was refused by the node.
     */
    void beforeApplied(int sequence) {
        stopWaitingForMemory();
        for (Pending head = queue.peek(); head != null && head.sequence != sequence; head = queue.peek()) {
            answerHead(head.answer == null ? Reply.failed(ErrorCode.SYSTEM_ERROR) : head.answer.get());
        }
    }

    /** Answers the write at the head of the queue, after the events that it caused. */
    void afterApplied(Reply reply, boolean closesSession) {
        if (closesSession) {
            sessionClosed = true;
            session.attach(null);
        }
        answerHead(reply);
        connection.process();
    }

    private void onFailed(Pending pending, Host.Outcome outcome) {
        leaveWindow(pending);
        switch (outcome) {
            case TOO_LARGE -> {
                server.warn("Refused a ZooKeeper write that does not fit the node's "
                        + server.host()
                                .nameSettings("payloadBytesMax. Write less at once, or raise it and requestBytesMax")
                        + " on every voter, up to 64 MiB");
                pending.answer = () -> Reply.failed(ErrorCode.BAD_ARGUMENTS);
            }
            case DISK_LOW -> failForLowDisk(pending);
            case APPLIED, UNKNOWN -> connection.close("the outcome of a write is unknown");
        }
        connection.process();
    }

    /** Answering a read can close the connection, which empties the queue. */
    private void answerHead(Reply reply) {
        Pending head = queue.poll();
        if (head == null) {
            return;
        }
        bytes -= head.bytes;
        retainedBytes -= head.retained;
        largestWrite = queue.isEmpty() ? 0 : largestWrite;
        forcedBytes = queue.isEmpty() ? 0 : forcedBytes;
        server.counters().outstanding--;
        release(head);
        if (!head.movesClient) {
            reply(head.opCode, head.xid, head.receivedAt, reply);
        }
        if (head.isLast || head.movesClient) {
            connection.finish();
        }
    }

    private void release(Pending pending) {
        server.memory().expectedBytes -= (long) pending.retained + pending.replyBytes;
        leaveWindow(pending);
    }

    private void leaveWindow(Pending pending) {
        if (pending.work > 0) {
            server.onWriteEnded(pending.work);
            pending.work = 0;
        }
    }

    private void reply(int opCode, int xid, long receivedAt, Reply reply) {
        server.counters().addLatency(opCode, server.now() - receivedAt);
        long zxid = server.state().zxid();
        replies.add(opCode, xid, zxid, receivedAt, server.now());
        if (!connection.send(Output.reply(xid, zxid, reply))) {
            server.warn("A reply to " + connection.channel.remoteAddress()
                    + " is too large to send. Read fewer nodes at once, or raise "
                    + server.host().nameSettings("requestBytesMax and clientBytesMax"));
            connection.send(Output.reply(xid, zxid, Reply.failed(ErrorCode.MARSHALLING_ERROR)));
        }
    }

    /** Forgets the requests of a closed connection. Its proposed writes are still applied. */
    void abandon() {
        server.counters().outstanding -= queue.size();
        queue.forEach(this::release);
        queue.clear();
        unsubmitted = null;
        session.attach(null);
    }
}
