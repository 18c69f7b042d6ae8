package io.zab.zookeeper.sim;

import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.zookeeper.internal.connection.Connection;
import io.zab.zookeeper.internal.connection.Frontend;
import io.zab.zookeeper.internal.session.Host;
import io.zab.zookeeper.internal.session.Timing;
import io.zab.zookeeper.internal.state.AppliedCommand;
import io.zab.zookeeper.internal.state.ZkStateMachine;
import io.zab.zookeeper.internal.wire.JuteReader;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.MalformedException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Three servers on an ideal log and one exact clock. A test decides which of them can propose and apply. */
final class ScriptedCluster {
    static final long SECOND = 1_000_000_000L;
    static final long TIMEOUT = 4 * SECOND;
    static final long TICK = SECOND / 10;

    private static final Timing TIMING = new Timing(TIMEOUT, TIMEOUT, TICK, SECOND, SECOND);

    private final SplittableRandom random = new SplittableRandom(1);
    private final ZkStateMachine machine = new ZkStateMachine();
    private final List<Socket> sockets = new ArrayList<>();
    private long epoch = 1;
    private long records;

    private long restoredFrom;

    int activeVersion = 1;
    int versionRequests;
    long now;
    final Node leader = new Node(1);
    final Node second = new Node(2);
    final Node third = new Node(3);

    private final List<Node> nodes = List.of(leader, second, third);

    ScriptedCluster() {
        leader.frontend.leader().onLeading(epoch);
        run(TICK);
    }

    /** A server. What it cannot do at the moment waits, and is done in order later. */
    final class Node implements Host {
        boolean followsLeader = true;
        boolean proposes = true;
        boolean applies = true;
        boolean diskLow;
        /** The time that its monotonic clock has missed. */
        long asleepNanos;
        /** How many commands and completions it handles per tick. */
        int stepsPerTick = Integer.MAX_VALUE;

        final Frontend frontend;
        private int steps;
        private final int id;
        private final Deque<Runnable> proposals = new ArrayDeque<>();
        private final Deque<Runnable> inbox = new ArrayDeque<>();

        private Node(int id) {
            this.id = id;
            this.frontend = new Frontend(this, ZkRun.settings(id, TIMING), _ -> null);
        }

        void setConnected(boolean connected) {
            followsLeader = connected;
            proposes = connected;
            applies = connected;
        }

        /** Starts a handshake, for a new session if {@code earlier} is null. */
        Socket connect(Socket earlier) {
            Socket socket = new Socket();
            sockets.add(socket);
            socket.connection = frontend.accept(socket);
            socket.write(
                    earlier == null
                            ? Frames.connect(0, TIMEOUT, 0, new byte[0])
                            : Frames.connect(0, TIMEOUT, earlier.session, earlier.password));
            return socket;
        }

        private boolean step() {
            frontend.advance();
            boolean applying = applies && !inbox.isEmpty() && steps < stepsPerTick;
            steps += applying ? 1 : 0;
            Runnable next = applying ? inbox.remove() : proposes ? proposals.poll() : null;
            if (next != null) {
                next.run();
            }
            while (frontend.flush()) {
                frontend.resume();
            }
            return next != null || (proposes && !proposals.isEmpty());
        }

        @Override
        public long nanoTime() {
            return now - asleepNanos;
        }

        @Override
        public long leaseNanoTime() {
            return now;
        }

        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public byte[] randomBytes(int count) {
            byte[] bytes = new byte[count];
            random.nextBytes(bytes);
            return bytes;
        }

        @Override
        public long epoch() {
            return epoch;
        }

        @Override
        public int activeVersion() {
            return activeVersion;
        }

        @Override
        public void requestVersion() {
            versionRequests++;
        }

        @Override
        public long restoredFrom() {
            return restoredFrom;
        }

        @Override
        public boolean isFollowedBy(int peer) {
            return nodes.get(peer - 1).followsLeader;
        }

        @Override
        public boolean tryWrite(byte[] command, Consumer<Outcome> failed) {
            if (!diskLow) {
                control(command, _ -> {});
            }
            return !diskLow;
        }

        @Override
        public boolean isDiskLow() {
            return diskLow;
        }

        @Override
        public void control(byte[] command, Consumer<Outcome> done) {
            proposals.add(() -> {
                AppliedCommand applied = machine.apply(
                        ByteBuffer.wrap(command),
                        new Transaction(
                                Zxid.of(epoch, ++records), PeerId.of(id), Instant.EPOCH, ByteBuffer.wrap(command)));
                nodes.forEach(node -> node.inbox.add(() -> node.frontend.onApplied(applied)));
                inbox.add(() -> done.accept(Outcome.APPLIED));
            });
        }

        @Override
        public void readBarrier(long deadlineNanos, Consumer<Boolean> done) {
            inbox.add(() -> done.accept(true));
        }
    }

    /** A client's socket. It pings on each tick unless it is silent, and never gives up. */
    final class Socket extends TestChannel {
        boolean silent;
        boolean closed;
        long session;
        long heardAt;

        private Connection connection;
        private byte[] password;

        void request(int opCode, Consumer<JuteWriter> body) {
            write(Frames.request(1, opCode, body));
        }

        private void write(byte[] frame) {
            connection.onBytes(ByteBuffer.wrap(frame));
            settle();
        }

        @Override
        void onFrame(JuteReader frame) {
            heardAt = now;
            try {
                if (password == null) {
                    frame.readLong(); // The version and the timeout.
                    session = frame.readLong();
                    password = frame.readBuffer();
                }
            } catch (MalformedException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    boolean isOpen(Socket socket) {
        return machine.state().sessions().byId().get(socket.session) != null;
    }

    boolean exists(String path) {
        return machine.state().tree().find(path) != null;
    }

    long records() {
        return records;
    }

    /** Continues as a cluster that was restored from a backup at that zxid. */
    void restoreFrom(long zxid) {
        restoredFrom = zxid;
        nodes.forEach(node -> node.frontend.onRestored(machine.state()));
        beginEpoch();
    }

    void beginEpoch() {
        leader.frontend.leader().onLeading(++epoch);
    }

    void run(long nanos) {
        long end = now + nanos;
        runUntil(() -> now >= end);
    }

    /** Returns the time at which the condition holds. */
    long runUntil(BooleanSupplier condition) {
        long deadline = now + 20 * TIMEOUT;
        while (!condition.getAsBoolean()) {
            if (now > deadline) {
                throw new AssertionError("the condition does not hold after 20 session timeouts");
            }
            now += TICK;
            nodes.forEach(node -> node.steps = 0);
            nodes.forEach(node -> node.frontend.tick());
            settle();
            sockets.stream()
                    .filter(socket -> socket.session != 0 && !socket.silent)
                    .forEach(socket -> socket.write(Frames.ping()));
        }
        return now;
    }

    private void settle() {
        for (boolean busy = true; busy; ) {
            busy = false;
            for (Node node : nodes) {
                busy |= node.step();
            }
        }
    }
}
