package io.zab.testkit.copies;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BootId;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.Place;
import io.zab.message.ReadOp;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.protocol.Applier;
import io.zab.protocol.Peer;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.Request;
import io.zab.storage.Store;
import io.zab.testkit.disk.SimDisk;
import io.zab.testkit.duty.WatchedPeer;
import io.zab.testkit.model.Mix;
import io.zab.testkit.model.Violation;
import io.zab.testkit.sim.Options;
import io.zab.testkit.sim.SimDirectories;
import io.zab.testkit.sim.UnheededEffects;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One machine: a disk, and the process that runs on it if one does. In each round it takes what has come, and does at once what it asks of its disk and its application. */
final class StoredPeer extends UnheededEffects implements Applier.Sink {
    record Sending(PeerId to, long link, Message message) {}

    private sealed interface LogWork {
        record Write(long number, StoreOp op) implements LogWork {}

        record Read(long id, ReadOp op) implements LogWork {}
    }

    private record OneRequest(long number, long deadlineNanos) implements Request {
        @Override
        public ByteBuffer payload() {
            return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
        }
    }

    /** So little that logs are read from the disk, and snapshots go in pieces. */
    private static final PeerSettings.Limits LIMITS =
            new PeerSettings.Limits(300, 300, 600, 600, 4000, 4000, 600, 128, 4, 1_000_000);

    private static final int SEGMENT_BYTES = 600;
    private static final int SNAPSHOT_EVERY = 8;

    /** One process in so many has a {@link HastyTwin}. */
    private static final int HASTY_LIVES = 32;
    /** Of working and asking for more; by far more than a round needs. */
    private static final int TURNS_MAX = 1000;

    final int id;
    private final Story story;
    private final int size;
    private final SimDisk disk;
    private final SplittableRandom random;
    private final List<SimDisk> copies = new ArrayList<>();

    private @Nullable Store store;
    private @Nullable HastyTwin hasty;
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
    private boolean leaving;
    private boolean dawdles;

    /** A snapshot that is written, and of which the peer does not know yet. */
    private @Nullable Zxid unreported;

    StoredPeer(int id, int size, SplittableRandom random, Story story) {
        this.story = story;
        this.id = id;
        this.size = size;
        this.random = random;
        this.disk = new SimDisk("disk" + id, random.split());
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

    /** Of the process that runs. */
    Role role() {
        return role;
    }

    /** Why its process has stopped by itself; null if it has not. */
    @Nullable
    Reason stopped() {
        return stopped;
    }

    Opening opening() {
        return alive(opening);
    }

    /** Of all that the application has applied. */
    long digest() {
        return digest;
    }

    private static <T> T alive(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("no process runs");
        }
        return part;
    }

    // ---- its disk

    /** Somebody keeps what a power loss would leave of it. */
    void copy() {
        copies.add(disk.copy(true, random.split()));
    }

    /** Somebody puts one of the copies, if there are any, in the place of its directory. */
    void putBack() {
        if (!copies.isEmpty()) {
            disk.become(copies.get(random.nextInt(copies.size())));
        }
    }

    /** The same with the copy that was made last. */
    void putBackLatest() {
        disk.become(copies.get(copies.size() - 1));
    }

    /** Its disk does nothing for so many rounds, at least. */
    void stall(int rounds) {
        stalledRounds = Math.max(stalledRounds, rounds);
    }

    /** From now on its snapshots are done at any later time, in whatever role; and each operation has a sync of its own. */
    void dawdle() {
        dawdles = true;
    }

    /** Its drive takes syncs for done without doing them, until the power is lost. */
    void lie() {
        disk.lie();
    }

    /** Somebody deletes its directory. */
    void wipe() {
        disk.wipe();
    }

    /** Somebody copies the directory of another machine here. */
    void becomeCopyOf(StoredPeer original) {
        disk.become(original.disk.copy(true, random.split()));
    }

    /** Opens the directory as a process would, to look at it. */
    Store look() throws IOException {
        return open(disk.copy(false, random.split()));
    }

    private Store open(SimDisk from) throws IOException {
        return SimDirectories.PRODUCTION.open(from, PeerId.of(id), SEGMENT_BYTES, random.split());
    }

    // ---- its process

    void start(long now) throws IOException {
        store = open(disk);
        // What was opened on a drive that lies is not durable, so its twin could go back behind that.
        hasty = random.nextInt(HASTY_LIVES) == 0 && !disk.lies()
                ? new HastyTwin(disk, this::open, random.split())
                : null;
        var found = store.recovered();
        TreeSet<PeerId> voters = new TreeSet<>();
        for (int voter = 1; voter <= size; voter++) {
            voters.add(PeerId.of(voter));
        }
        BootId boot = new BootId(new UUID(random.nextLong(), random.nextLong()));
        opening = Opening.of(found, boot);
        applier = new Applier(PeerId.of(id), boot, found.snapshot());
        digest = 0;
        story.tell(id, "starts", opening);
        peer = new WatchedPeer(
                new PeerSettings(PeerId.of(id), voters, 0, boot, 1 << 10, Options.DEFAULT_TIMINGS, LIMITS),
                found,
                this,
                random.split());
        peer.start(now);
    }

    /** The process is gone, and perhaps the power is. */
    void crash() {
        store = null;
        peer = null;
        stopped = null;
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
        if (random.nextBoolean()) {
            disk.powerLoss();
        } else {
            disk.processCrash();
        }
    }

    void submit(long number, long now) {
        if (!leaving) {
            peer().submit(new OneRequest(number, now + 10_000_000_000L));
        }
    }

    /** Its application is about to close it. */
    void leave() {
        leaving = true;
        peer().leave();
    }

    /** Whether its disk has done all that it was asked. */
    boolean isIdle() {
        return logWork.isEmpty();
    }

    /** Whether its process has nothing left to do but to end. */
    boolean isOver() {
        return isAlive() && (stopped != null || peer().hasLeft()) && isIdle();
    }

    /** Ends the round whose inputs it has been given, and returns what it sends. */
    List<Sending> work() throws IOException {
        watched().endOfInput();
        boolean diskWorks = stalledRounds-- <= 0;
        for (int turn = 0; diskWorks && !logWork.isEmpty() || !applyWork.isEmpty(); turn++) {
            if (turn == TURNS_MAX) {
                throw new IllegalStateException("peer " + id + " asks again and again for " + logWork);
            }
            if (diskWorks) {
                workOnLog();
            }
            workOnApplication();
            watched().endOfInput();
        }
        if (unreported != null && random.nextInt(20) == 0) {
            peer().snapshotWritten(unreported);
            unreported = null;
            watched().endOfInput();
        }
        ArrayList<Sending> said = sent;
        sent = new ArrayList<>();
        return said;
    }

    private void workOnLog() throws IOException {
        Store directory = alive(store);
        for (int i = dawdles ? Math.min(1, logWork.size()) : logWork.size(); i > 0; i--) {
            LogWork next = logWork.remove();
            if (next instanceof LogWork.Write write) {
                if (hasty != null) {
                    hasty.perform(write.op);
                }
                directory.perform(write.op);
                written = write.number;
            } else if (next instanceof LogWork.Read read) {
                watched().read(read.id, directory.read(read.op));
            }
        }
        if (written > synced) {
            directory.sync();
            synced = written;
            watched().stored(synced);
        }
    }

    private void workOnApplication() throws IOException {
        for (int i = applyWork.size(); i > 0; i--) {
            Object next = applyWork.remove();
            if (next instanceof Batch batch) {
                alive(applier).apply(batch, this);
                story.applied(id, new Place(batch.last(), batch.leadership()), digest);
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
            if (dawdles) {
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

    // ---- what the peer asks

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
    public void disconnect(PeerId other, long link, String why) {
        throw Violation.of("Link", "peer %d breaks its link with %s: %s", id, other, why);
    }

    @Override
    public void completed(long sequence, Zxid zxid, byte[] result) {}

    @Override
    public void roleChanged(
            Role from, Role to, Reason reason, @Nullable PeerId leader, long epoch, Zxid last, String detail) {
        role = to;
        stopped = to == Role.STOPPED ? reason : null;
        story.tell(id, "role", from + " -> " + to + " " + reason + " epoch " + epoch + " last " + last + " " + detail);
    }
}
