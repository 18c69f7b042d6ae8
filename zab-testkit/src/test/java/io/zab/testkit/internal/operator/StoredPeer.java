package io.zab.testkit.internal.operator;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BootId;
import io.zab.message.ConfigurationEntry;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.Place;
import io.zab.message.ReadOp;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.protocol.Applier;
import io.zab.protocol.NoOpEffects;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.SettingsCheck;
import io.zab.protocol.WriteRequest;
import io.zab.protocol.peer.Peer;
import io.zab.storage.Store;
import io.zab.testkit.internal.invariant.peer.WatchedPeer;
import io.zab.testkit.internal.model.Mix;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.sim.Options;
import io.zab.transport.Hello;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One machine: a disk and, if running, a process. In each round the process handles its inputs, then executes its
 * storage and apply work immediately.
 */
final class StoredPeer extends NoOpEffects implements Applier.Sink {
    record Sending(PeerId to, long link, Message message) {}

    private sealed interface LogWork {
        record Write(long number, StoreOp op) implements LogWork {}

        record Read(long id, ReadOp op) implements LogWork {}
    }

    private record OneRequest(long number, long deadlineNanos) implements WriteRequest {
        @Override
        public ByteBuffer payload() {
            return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
        }
    }

    /** Small limits, so that logs are read from disk and snapshots need several chunks. */
    private static final PeerSettings.Limits LIMITS =
            new PeerSettings.Limits(300, 300, 600, 600, 4000, 4000, 600, 128, 4, 1_000_000);

    private static final int PAYLOAD_BYTES_MAX = 1 << 10;
    private static final int SNAPSHOT_EVERY = 8;

    /** A limit on work loops per round, far above what is needed. */
    private static final int TURNS_MAX = 1000;

    final int id;
    final MachineDisk drive;
    private final RunTrace trace;
    private final SplittableRandom random;

    private @Nullable Store store;
    private @Nullable WriteOrderCheck writeOrder;
    private @Nullable WatchedPeer peer;
    private Role role = Role.STOPPED;
    private @Nullable Reason stopped;
    private @Nullable Applier applier;
    private @Nullable Opening opening;
    private final ArrayDeque<LogWork> logWork = new ArrayDeque<>();
    private final ArrayDeque<Object> applyWork = new ArrayDeque<>();
    private ArrayList<Sending> sent = new ArrayList<>();
    private long written;
    private long synced;
    private long digest;
    private int sinceSnapshot;
    private int stalledRounds;
    private boolean closesAfterTransfer;
    private boolean leaving;
    private boolean delaysSnapshots;
    private SortedSet<PeerId> voters = new TreeSet<>();

    /** A written snapshot that has not been reported to the peer yet. */
    private @Nullable Zxid unreported;

    StoredPeer(int id, SplittableRandom random, RunTrace trace) {
        this.trace = trace;
        this.id = id;
        this.random = random;
        this.drive = new MachineDisk(PeerId.of(id), random);
    }

    boolean isAlive() {
        return peer != null;
    }

    Peer peer() {
        return watched().peer();
    }

    WatchedPeer watched() {
        return alive(peer);
    }

    /** Returns the role of the running process. */
    Role role() {
        return role;
    }

    /** Returns why the process stopped, or null if it has not. */
    @Nullable
    Reason stopped() {
        return stopped;
    }

    /** Returns the process's handshake message. */
    Hello hello() {
        return new Hello(
                "mishandled",
                voters,
                PeerId.of(id),
                alive(opening),
                watched().formation(),
                PAYLOAD_BYTES_MAX,
                Options.DEFAULT_TIMINGS.heartbeat(),
                Options.DEFAULT_TIMINGS.followerTimeout());
    }

    /** Returns a hash of all applied transactions. */
    long digest() {
        return digest;
    }

    private static <T> T alive(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("no process is running");
        }
        return part;
    }

    /** Stalls the disk for at least this many rounds. */
    void stall(int rounds) {
        stalledRounds = Math.max(stalledRounds, rounds);
    }

    /** Makes snapshots complete at random later times, in any role, and gives each operation its own sync. */
    void delaySnapshots() {
        delaysSnapshots = true;
    }

    // ---- Process

    /** Starts a process with this peer list. */
    void start(long now, SortedSet<PeerId> listed) throws IOException {
        store = drive.open();
        writeOrder = drive.maybeWriteOrderCheck();
        var found = store.recovered();
        voters = listed;

        BootId boot = new BootId(new UUID(random.nextLong(), random.nextLong()));
        opening = Opening.of(found, boot);
        applier = new Applier(PeerId.of(id), boot, found.snapshot());
        digest = 0;
        trace.record(id, "starts", opening);
        PeerSettings settings =
                new PeerSettings(PeerId.of(id), voters, 0, boot, PAYLOAD_BYTES_MAX, Options.DEFAULT_TIMINGS, LIMITS);
        peer = new WatchedPeer(settings, found, this, random.split());
        peer.start(now);
        if (SettingsCheck.contradiction(settings, found.configurations()) != null) {
            peer().close(Reason.CONFIGURATION_REFUSED); // A real node refuses to start.
        } else if (found.configurations().stream().anyMatch(this::isBootstrappedByOthers)) {
            throw Violation.of(
                    "B2",
                    "peer %d joins with peer list %s, but the cluster was bootstrapped by other peers",
                    id,
                    voters);
        }
    }

    private boolean isBootstrappedByOthers(ConfigurationEntry entry) {
        return entry.sealed() && !entry.configuration().voters().keySet().equals(voters);
    }

    /** Simulates a process crash or a power loss. */
    void crash() {
        store = null;
        peer = null;
        stopped = null;
        closesAfterTransfer = false;
        leaving = false;
        applier = null;
        opening = null;
        unreported = null;
        logWork.clear();
        applyWork.clear();
        sent.clear();
        written = 0;
        synced = 0;
        sinceSnapshot = 0;
        drive.crash();
    }

    /** Makes the peer lead without an election, if it is running. */
    void lead() {
        if (isAlive() && stopped == null) {
            peer().declareCandidate();
        }
    }

    /** Makes the peer follow without an election, if it is running and has that leader in its peer list. */
    void follow(StoredPeer leader) {
        if (isAlive() && stopped == null && voters.contains(PeerId.of(leader.id))) {
            peer().declareFollower(PeerId.of(leader.id));
        }
    }

    void submit(long number, long now) {
        if (!leaving) {
            peer().submit(new OneRequest(number, now + 10_000_000_000L));
        }
    }

    /** Requests a leadership transfer, and shuts down as soon as the peer stops leading. */
    void transferAndClose() {
        closesAfterTransfer = true;
        watched().transfer(() -> null);
    }

    /** Starts a graceful shutdown. */
    void leave() {
        leaving = true;
        watched().leave();
    }

    /** Whether no disk operation is pending. */
    boolean isIdle() {
        return logWork.isEmpty();
    }

    /** Whether the process has stopped and its disk is idle. */
    boolean hasEnded() {
        return isAlive() && stopped != null && isIdle();
    }

    /** Finishes the round and returns the messages to send. */
    List<Sending> work() throws IOException {
        if (closesAfterTransfer && role != Role.LEADING) {
            leave();
        }
        watched().endOfInput();

        boolean diskWorks = stalledRounds-- <= 0;
        for (int turn = 0; diskWorks && !logWork.isEmpty() || !applyWork.isEmpty(); turn++) {
            if (turn == TURNS_MAX) {
                throw new IllegalStateException("peer " + id + " keeps submitting " + logWork);
            }
            if (diskWorks) {
                workOnLog();
            }
            workOnApplication();
            watched().endOfInput();
        }
        maybeReportSnapshot();
        if (stopped == null && peer().hasLeft()) {
            peer().close(Reason.CLOSED); // Like any stopped process, it ends once its disk is idle.
        }
        ArrayList<Sending> messages = sent;
        sent = new ArrayList<>();
        return messages;
    }

    /**
     * Usually reports the snapshot right after an {@code AckEpoch}, then stalls the disk. Nothing else leaves a write
     * pending when the leader's sync plan arrives.
     */
    private void maybeReportSnapshot() {
        if (unreported == null) {
            return;
        }
        boolean promises = sent.stream().anyMatch(one -> one.message instanceof Message.AckEpoch);
        if (random.nextInt(promises ? 2 : 100) == 0) {
            peer().snapshotWritten(unreported);
            unreported = null;
            watched().endOfInput();
            stall(random.nextInt(10));
        }
    }

    private void workOnLog() throws IOException {
        Store directory = alive(store);
        for (int i = delaysSnapshots ? Math.min(1, logWork.size()) : logWork.size(); i > 0; i--) {
            LogWork next = logWork.remove();
            switch (next) {
                case LogWork.Write write -> {
                    if (writeOrder != null) {
                        writeOrder.perform(write.op);
                    }
                    directory.perform(write.op);
                    written = write.number;
                }
                case LogWork.Read read -> watched().read(read.id, directory.read(read.op));
            }
        }
        if (written > synced) {
            directory.sync();
            synced = written;
            watched().stored(synced);
            requireNothingDurableAfterTruncation();
        }
    }

    private void requireNothingDurableAfterTruncation() {
        for (LogWork waiting : logWork) {
            if (waiting instanceof LogWork.Write write && write.op instanceof StoreOp.Truncate cut) {
                Zxid durable = peer().status().durable();
                if (durable.isAfter(cut.to())) {
                    throw Violation.of(
                            "G6",
                            "peer %d reports %s as durable while a truncation to %s is pending",
                            id,
                            durable,
                            cut.to());
                }
            }
        }
    }

    private void workOnApplication() throws IOException {
        for (int i = applyWork.size(); i > 0; i--) {
            Object next = applyWork.remove();
            if (next instanceof Batch batch) {
                alive(applier).apply(batch, this);
                trace.applied(id, new Place(batch.last(), batch.leadership()), digest);
                peer().applied(batch.last(), alive(applier).own());
            } else if (next instanceof SnapshotHeader header) {
                readSnapshot(header.zxid());
                alive(applier).restored(header);
                watched().restored(header.zxid(), alive(applier).own());
            }
        }
        SnapshotHeader header = sinceSnapshot < SNAPSHOT_EVERY || unreported != null
                ? null
                : alive(applier).snapshotHeader();
        if (header != null) {
            try (DataOutputStream out = new DataOutputStream(alive(store).writeSnapshot(header))) {
                out.writeLong(digest);
            }
            sinceSnapshot = 0;
            if (delaysSnapshots) {
                unreported = header.zxid();
            } else {
                peer().snapshotWritten(header.zxid());
            }
        }
    }

    private void readSnapshot(Zxid zxid) throws IOException {
        try (DataInputStream in = alive(store).openSnapshot(zxid)) {
            digest = in.readLong();
        }
    }

    @Override
    public byte[] transaction(int mount, Transaction transaction) {
        digest =
                Mix.in(Mix.in(digest, transaction.payload()), transaction.zxid().value());
        sinceSnapshot++;
        return new byte[0];
    }

    // ---- Effects

    @Override
    public void send(PeerId to, long link, Message message) {
        sent.add(new Sending(to, link, message));
    }

    @Override
    public void store(long number, StoreOp op) {
        logWork.add(new LogWork.Write(number, op));
    }

    @Override
    public void read(long read, ReadOp op) {
        logWork.add(new LogWork.Read(read, op));
    }

    @Override
    public void apply(Batch batch) {
        applyWork.add(batch);
    }

    @Override
    public void restore(SnapshotHeader header) {
        applyWork.add(header);
    }

    @Override
    public void disconnect(PeerId other, long link, String reason) {
        throw Violation.of("Link", "peer %d closes its link with %s: %s", id, other, reason);
    }

    @Override
    public void completed(long sequence, Zxid zxid, @Nullable Object result) {}

    @Override
    public void roleChanged(
            Role from, Role to, Reason reason, @Nullable PeerId leader, long epoch, Zxid last, String detail) {
        role = to;
        stopped = to == Role.STOPPED ? reason : null;
        trace.record(
                id, "role", from + " -> " + to + " " + reason + " epoch " + epoch + " last " + last + " " + detail);
    }
}
