package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.storage.Store;
import io.zab.testkit.internal.disk.Rot;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Violation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Tries corruptions on copies of a disk, so they need not be ones that the cluster can tolerate.
 * {@link CorruptionClassifier} checks each one. In addition, a process that opened the directory before the corruption
 * must read the original data or get an error.
 */
final class CorruptionTrials {
    private static final int EACH_TIME = 4;
    private static final int PIECE = 1 << 16;

    private final SimCluster simulation;
    private final Options options;
    private int times;

    CorruptionTrials(SimCluster simulation, Options options) {
        this.simulation = simulation;
        this.options = options;
    }

    /** Tries a few corruptions if this peer's directory is initialized and intact. */
    void of(int id) {
        ModelPeer peer = simulation.model().peer(id);
        SimDisk disk = simulation.machines().disk(id);
        SplittableRandom random = Randoms.of(options.seed, "damages that are tried " + ++times);
        if (peer.storage() == null || peer.corrupt() || peer.rolledBack() || !disk.exists("identity")) {
            return;
        }
        CorruptionClassifier classifier = simulation.machines().classifier(id);
        try {
            Store intact = open(copy(disk), id);
            List<Batch> log = OpenedLog.content(intact);
            ByteBuffer snapshot = snapshot(intact);
            PostCorruptionTrials after = new PostCorruptionTrials(
                    disk, PeerId.of(id), options.segmentBytes, Randoms.of(options.seed, "after damages " + times));
            after.checkContinuedWrites();
            for (int i = 0; i < EACH_TIME; i++) {
                Rot corruption =
                        i == EACH_TIME - 1 ? Rot.drawAtABeginning(disk, random) : disk.chooseCorruption(random);
                if (corruption != null) {
                    if (classifier.of(corruption) == CorruptionVerdict.DETECTED) {
                        after.checkQuarantine(corruption, intact.recovered());
                    }
                    // Read through a store that was opened before the corruption.
                    SimDisk corrupt = copy(disk);
                    Store store = open(corrupt, id);
                    corrupt.corrupt(corruption);
                    same(log, () -> OpenedLog.content(store), corruption, id);
                    same(snapshot, () -> snapshot(store), corruption, id);
                }
            }
        } catch (IOException e) {
            throw Violation.of("Corruption", "a copy of disk%d cannot be read: %s", id, e);
        }
    }

    private interface Reading {
        Object read() throws IOException;
    }

    private static void same(Object written, Reading reading, Rot corruption, int id) {
        Object found;
        try {
            found = reading.read();
        } catch (IOException _) {
            return;
        }
        if (!found.equals(written)) {
            throw Violation.of("Corruption", "peer %d read corrupt data without an error (%s)", id, corruption);
        }
    }

    /** Reads the snapshot as it would be sent to a peer. Returns an empty buffer if there is none. */
    private static ByteBuffer snapshot(Store store) throws IOException {
        if (!(store.read(new ReadOp.OpenSnapshot()) instanceof ReadResult.SnapshotOpened opened)) {
            return ByteBuffer.allocate(0);
        }
        Zxid zxid = opened.header().zxid();
        ByteBuffer all = ByteBuffer.allocate((int) opened.lengthBytes());
        while (all.hasRemaining()) {
            ReadResult read = store.read(new ReadOp.ReadSnapshot(zxid, all.position(), PIECE));
            if (!(read instanceof ReadResult.SnapshotBytes piece)) {
                // The receiver would retry forever, and the corruption would never be reported.
                throw Violation.of(
                        "Corruption", "the snapshot at %s was opened, but reading it returned %s", zxid, read);
            }
            all.put(piece.bytes());
        }
        return all.flip();
    }

    private Store open(SimDisk disk, int id) throws IOException {
        return SimDirectories.PRODUCTION.open(
                disk, PeerId.of(id), options.segmentBytes, Randoms.of(0, "storage of a copy"));
    }

    private static SimDisk copy(SimDisk disk) {
        return disk.copy(false, Randoms.of(0, "copy"));
    }
}
