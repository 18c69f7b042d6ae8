package io.zab.server.threads;

import io.zab.OnDiskStateMachine;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps a {@link RecordingMachine} in a file, and checks the node's side of {@link io.zab.OnDiskState}. Only a sync or a random
 * write-back stores a commit, so the end of a process loses the later ones. A command that is then skipped or repeated lands at a
 * wrong position, which {@link ApplyOrderCheck} reports.
 */
final class RecordingDatabase implements OnDiskStateMachine {
    enum Call {
        OPEN,
        APPLY,
        COMMIT,
        SYNC,
        SNAPSHOT,
        WRITE,
        DIGEST,
        RESTORE,
        CLOSE
    }

    private record Commit(long number, List<Long> requests, byte[] bookmark) {}

    private static final Commit NONE = new Commit(0, List.of(), null);

    private final RecordingMachine ledger;
    private final ApplyOrderCheck order;
    private final SharedDisk disk;
    private final SplittableRandom random;
    private final int writeBackPercent;

    /** The database's size decides how much log a node keeps for an absent voter. */
    private final int paddingBytes;

    private final AtomicInteger backgroundCalls = new AtomicInteger();
    final Map<Call, Runnable> faults = new ConcurrentHashMap<>();
    private volatile Path file;
    private volatile Commit committed = NONE;
    private volatile long storedNumber;

    RecordingDatabase(RecordingMachine ledger, ApplyOrderCheck order, SharedDisk disk, SplittableRandom random) {
        this.ledger = ledger;
        this.order = order;
        this.disk = disk;
        this.random = random;
        this.writeBackPercent = List.of(0, 20, 100).get(random.nextInt(3));
        this.paddingBytes = random.nextInt(4) == 0 ? 1 << 20 : 0;
    }

    /** Every call of the node begins here. */
    private void enter(Call call) {
        check((file == null) == (call == Call.OPEN), call, file == null ? "closed" : "open");
        switch (call) {
            case SNAPSHOT, DIGEST -> check(ledger.size() == committed.requests.size(), call, "uncommitted");
            case RESTORE -> check(committed.bookmark == null && ledger.size() == 0, call, "not new");
            default -> {}
        }
        check(backgroundCalls.get() == 0 || (call != Call.RESTORE && call != Call.CLOSE), call, "in use");
        faults.getOrDefault(call, () -> {}).run();
    }

    private void check(boolean holds, Call call, String state) {
        order.check(
                holds, "DatabaseContract", "%s of %s, which is %s, on %s", call, file, state, Thread.currentThread());
    }

    @Override
    public byte[] open(Path folder) throws IOException {
        enter(Call.OPEN);
        file = folder.resolve("requests");
        committed = NONE;
        storedNumber = 0;
        ledger.clear();
        if (Files.exists(file)) {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            byte[] bookmark = new byte[bytes.getInt()];
            for (int left = bytes.get(bookmark).getInt(); left > 0; left--) {
                ledger.add(bytes.getLong());
            }
            committed = new Commit(0, ledger.requests(), bookmark);
        }
        return committed.bookmark;
    }

    @Override
    public byte[] apply(Transaction transaction) {
        enter(Call.APPLY);
        return ledger.apply(transaction);
    }

    @Override
    public void commit(byte[] bookmark) throws IOException {
        enter(Call.COMMIT);
        committed = new Commit(committed.number + 1, ledger.requests(), bookmark.clone());
        if (random.nextInt(100) < writeBackPercent) {
            store(committed);
        }
    }

    /** A checkpoint replaces a snapshot, so it meets the faults that wait for one. */
    @Override
    public void sync() throws IOException {
        Commit earlier = committed;
        inBackground(Call.SYNC, () -> {
            ledger.runWritingAction();
            store(earlier);
        });
    }

    private void store(Commit commit) throws IOException {
        disk.whilePowered(() -> {
            if (commit.number <= storedNumber) {
                return;
            }
            ByteBuffer bytes = ByteBuffer.allocate(
                    2 * Integer.BYTES + commit.bookmark.length + Long.BYTES * commit.requests.size());
            bytes.putInt(commit.bookmark.length).put(commit.bookmark).putInt(commit.requests.size());
            commit.requests.forEach(bytes::putLong);
            try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                out.write(bytes.array());
                out.setLength((long) bytes.capacity() + paddingBytes);
            }
            storedNumber = commit.number;
        });
    }

    @Override
    public Snapshot snapshot() {
        enter(Call.SNAPSHOT);
        Snapshot view = ledger.snapshot();
        return out -> inBackground(Call.WRITE, () -> view.writeTo(out));
    }

    /** Each process pads its snapshot differently, so comparisons need the requests alone. */
    @Override
    public Snapshot replicaContents() {
        enter(Call.DIGEST);
        List<Long> requests = ledger.requests();
        return out -> inBackground(Call.WRITE, () -> out.writeBytes(requests.toString()));
    }

    private void inBackground(Call call, SharedDisk.Work work) throws IOException {
        backgroundCalls.incrementAndGet();
        try {
            enter(call);
            work.run();
        } finally {
            backgroundCalls.decrementAndGet();
        }
    }

    @Override
    public StateDigest replicaDigest() {
        enter(Call.DIGEST);
        return ledger.replicaDigest();
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        enter(Call.RESTORE);
        ledger.restore(in);
    }

    @Override
    public void close() {
        enter(Call.CLOSE);
        file = null;
    }
}
