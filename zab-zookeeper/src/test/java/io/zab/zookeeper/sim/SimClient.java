package io.zab.zookeeper.sim;

import io.zab.zookeeper.internal.state.Sessions;
import io.zab.zookeeper.internal.tree.Tree;
import io.zab.zookeeper.internal.tree.ZNode;
import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.JuteReader;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.MalformedException;
import io.zab.zookeeper.internal.wire.OpCode;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A client with one session and the timers of ZooKeeper's Java client. It writes to its own ephemeral node, watches
 * those of the others and the root's children, and checks every frame that it receives.
 */
final class SimClient {
    private static final String ROOT = "/";
    private static final int EVENT_XID = -1;
    private static final int DATA_BYTES = 120;

    private interface Handler {
        void onReply(long zxid, int error, JuteReader body) throws MalformedException;
    }

    private record Pending(int xid, Handler handler) {}

    final int id;
    final long timeout;
    final String path;
    long session;
    /** The number of completed handshakes. Each write carries it. */
    int connections;
    /** When a frame of the current connection last reached the server. */
    long deliveredAt;

    private final ZkRun run;
    /** The clock's rate in permille. A slow clock notices silence last. */
    private final int rate;

    private final Deque<Pending> pending = new ArrayDeque<>();
    /** For each watched path, the zxid of the last change that this client has seen there. */
    private final Map<String, Long> watches = new TreeMap<>();

    private byte[] password = new byte[0];
    private byte[] written;
    private Link link;
    private int peer;
    private int lastXid;
    private long lastZxid;
    private long heardAt;
    private long sentAt;
    private long timers;
    private boolean connected;
    private boolean closing;
    private boolean ended;

    SimClient(ZkRun run, int id, long timeout) {
        this.run = run;
        this.id = id;
        this.timeout = timeout;
        this.path = "/c" + id;
        this.rate = 1000 + (run.oneIn(3) ? run.drift() : -run.drift());
        this.peer = run.random.nextInt(run.peers());
    }

    boolean isConnected() {
        return connected;
    }

    boolean hasEnded() {
        return ended;
    }

    boolean isUsing(Link other) {
        return other.equals(link);
    }

    /** A frame has reached an open connection of a server. It counts if that server knows of no later owner. */
    void onDelivered(Link over) {
        Sessions.Session local = over.node.frontend().state().sessions().byId().get(session);
        if (connected
                && isUsing(over)
                && local != null
                && local.equals(run.log.state().sessions().byId().get(session))) {
            deliveredAt = run.now();
        }
    }

    /** Returns null between two attempts to connect. */
    Link link() {
        return link;
    }

    // ---- The connection

    void connect() {
        if (ended) {
            return;
        }
        peer = peer % run.peers() + 1;
        SimNode node = run.node(peer);
        if (node == null || !node.isOpen()) {
            disconnect();
            return;
        }
        link = new Link(run, this, node);
        heardAt = run.now();
        send(Frames.connect(lastZxid, timeout, session, password));
        onTimer();
    }

    void disconnect() {
        if (link != null) {
            link.closeByClient();
        }
        if (connected) {
            note("is disconnected");
        }
        link = null;
        connected = false;
        written = null;
        pending.clear();
        ended |= closing;
        run.after(run.random.nextLong(timeout / 10), this::connect);
    }

    private void onTimer() {
        long silentAt = heardAt + (connected ? timeout * 2 / 3 : timeout / 3) * 1000 / rate;
        long pingAfter = timeout / 3 * 1000 / rate;
        if (run.now() >= silentAt) {
            if (connected) {
                run.count(Activity.CLIENT_TIMEOUTS);
            }
            disconnect();
            return;
        }
        if (connected && run.now() >= sentAt + pingAfter) {
            send(Frames.ping());
        }
        long timer = ++timers;
        run.after((connected ? Math.min(silentAt, sentAt + pingAfter) : silentAt) - run.now(), () -> {
            if (timer == timers && link != null) {
                onTimer();
            }
        });
    }

    private void send(byte[] frame) {
        sentAt = run.now();
        link.write(frame);
    }

    private void request(int opCode, Consumer<JuteWriter> body, Handler handler) {
        pending.add(new Pending(++lastXid, handler));
        send(Frames.request(lastXid, opCode, body));
    }

    void onFrame(JuteReader frame) {
        heardAt = run.now();
        try {
            if (connected) {
                onReply(frame.readInt(), frame.readLong(), frame.readInt(), frame);
            } else {
                onHandshake(frame);
            }
        } catch (MalformedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void onHandshake(JuteReader frame) throws MalformedException {
        frame.readInt();
        if (frame.readInt() == 0) {
            run.check(!run.log.isOpen(session), "ExpiryIsTrue", "%s was told that its open session had expired", this);
            end();
            return;
        }
        long granted = frame.readLong();
        run.check(session == 0 || session == granted, "SameSession", "%s got session %x", this, granted);
        session = granted;
        password = frame.readBuffer();
        run.checkTimed(run.log.isOpen(session), "ClientKnowsFirst", "%s connected after its session's end", this);
        connected = true;
        connections++;
        note("is connected");
        if (!watches.isEmpty()) {
            request(OpCode.SET_WATCHES, this::writeWatches, (_, _, _) -> {});
        }
        request(OpCode.CREATE, Frames.createEphemeral(path, nextData()), (_, _, _) -> {});
        onTimer();
    }

    private void writeWatches(JuteWriter out) {
        List<String> data =
                watches.keySet().stream().filter(each -> !each.equals(ROOT)).toList();
        List<String> children = watches.containsKey(ROOT) ? List.of(ROOT) : List.of();
        out.writeLong(lastZxid);
        for (List<String> paths : List.of(data, List.<String>of(), children)) {
            out.writeInt(paths.size());
            paths.forEach(out::writeString);
        }
    }

    private void onReply(int xid, long zxid, int error, JuteReader body) throws MalformedException {
        if (xid == EVENT_XID) {
            body.readLong(); // The type and the connection's state.
            String changed = body.readString();
            run.check(watches.remove(changed) != null, "OneShot", "%s has no watch on %s", this, changed);
            run.count(zxid < 0 ? Activity.MISSED_EVENTS : Activity.EVENTS);
            return;
        }
        run.check(zxid >= lastZxid, "ZxidsRise", "%s got zxid %x after %x", this, zxid, lastZxid);
        Tree tree = run.log.treeAt(zxid);
        watches.forEach((watched, seen) -> run.check(
                lastChange(tree, watched) == seen,
                "EventsComeFirst",
                "%s got zxid %x without the event for %s",
                this,
                zxid,
                watched));
        if (xid != Frames.PING_XID) {
            Pending first = pending.poll();
            run.check(first != null && first.xid() == xid, "RepliesKeepOrder", "%s got reply %d", this, xid);
            lastZxid = zxid;
            first.handler().onReply(zxid, error, body);
        }
    }

    private static long lastChange(Tree tree, String watched) {
        ZNode node = tree.find(watched);
        return node == null ? -1 : watched.equals(ROOT) ? node.pzxid() : node.mzxid();
    }

    // ---- The application

    /** Sends a few requests without waiting for their replies. */
    void act() {
        for (int left = run.random.nextInt(1, 6); left > 0 && connected && !closing && pending.size() < 20; left--) {
            switch (run.random.nextInt(7)) {
                case 0 -> readOwnNode();
                case 1 -> watch(OpCode.GET_DATA, run.anyClient().path);
                case 2 -> watch(OpCode.GET_CHILDREN, ROOT);
                case 3 -> sync();
                default -> write();
            }
        }
    }

    private byte[] nextData() {
        return ByteBuffer.allocate(DATA_BYTES)
                .putInt(connections)
                .putInt(lastXid)
                .array();
    }

    private void write() {
        byte[] data = nextData();
        written = data;
        request(OpCode.SET_DATA, out -> out.writeString(path).writeBuffer(data).writeInt(-1), (zxid, error, _) -> {
            ZNode node = run.log.treeAt(zxid).find(path);
            run.check(
                    error == ErrorCode.OK.code() && Arrays.equals(node.data(), data),
                    "WritesApply",
                    "%s got error %d or the wrong zxid for a write",
                    this,
                    error);
            run.count(Activity.WRITES);
        });
    }

    private void readOwnNode() {
        byte[] expected = written;
        request(OpCode.GET_DATA, out -> out.writeString(path).writeBoolean(false), (_, error, body) -> {
            if (expected != null) {
                run.check(
                        error == ErrorCode.OK.code() && Arrays.equals(body.readBuffer(), expected),
                        "ReadsKeepOrder",
                        "%s did not read its preceding write",
                        this);
                run.count(Activity.READS_OF_OWN_WRITES);
            }
        });
    }

    private void watch(int opCode, String watched) {
        request(opCode, out -> out.writeString(watched).writeBoolean(true), (zxid, error, _) -> {
            if (error == ErrorCode.OK.code()) {
                watches.put(watched, lastChange(run.log.treeAt(zxid), watched));
            }
        });
    }

    private void sync() {
        long applied = run.log.state().zxid();
        request(OpCode.SYNC, out -> out.writeString(ROOT), (zxid, _, _) -> {
            run.check(zxid >= applied, "SyncIsLinearizable", "%s synced to %x instead of %x", this, zxid, applied);
            run.count(Activity.SYNCS);
        });
    }

    /** Closes the session, dies, drops the connection, or loses one or both of its directions. */
    void disturb() {
        if (link == null || closing) {
            return;
        }
        int choice = run.random.nextInt(7);
        note("has fault " + choice);
        link.cutToNode |= choice == 0 || choice == 2 || choice == 3;
        link.cutToClient |= choice == 1 || choice == 2;
        if (choice == 3) {
            end();
        } else if (choice == 4 && connected) {
            closing = true;
            request(OpCode.CLOSE_SESSION, _ -> {}, (_, _, _) -> end());
        } else if (choice > 4) {
            act();
            disconnect();
        }
    }

    private void end() {
        ended = true;
        disconnect();
    }

    private void note(String event) {
        run.note(peer, this + " " + event);
    }

    @Override
    public String toString() {
        return "client " + id + " (session " + Long.toHexString(session) + ", " + timeout / 1_000_000 + " ms)";
    }
}
