package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.RecordKind;
import io.zab.message.Recovered;
import io.zab.message.RequestBlock;
import io.zab.message.StoreOp;
import io.zab.storage.DiskFile;
import io.zab.storage.Store;
import io.zab.testkit.internal.disk.Rot;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.disk.SimulatedCrash;
import io.zab.testkit.internal.model.Violation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Tests two sequels to corruption on copies of a disk: a process that keeps writing without noticing it, and a crash
 * during quarantine.
 */
final class PostCorruptionTrials {
    /** The approximate number of disk operations in a quarantine. */
    private static final int CHANGES = 24;
    /** Random corruptions to try; usually enough to hit one given file. */
    private static final int DRAWS = 16;

    private final SimDisk disk;
    private final PeerId peer;
    private final int segmentBytes;
    private final SplittableRandom random;

    PostCorruptionTrials(SimDisk disk, PeerId peer, int segmentBytes, SplittableRandom random) {
        this.disk = disk;
        this.peer = peer;
        this.segmentBytes = segmentBytes;
        this.random = random;
    }

    /** Checks that a record synced after log corruption is recovered, or that the corruption is detected. */
    void checkContinuedWrites() throws IOException {
        SimDisk copy = disk.copy(false, random);
        Store store = open(copy);
        Recovered found = store.recovered();
        if (found.range().last().equals(Zxid.NONE)) {
            return;
        }
        Zxid first = append(store, found.range().last());
        Rot corruption = inTheNewestSegment(copy);
        if (corruption == null) {
            return;
        }
        copy.corrupt(corruption);
        Zxid second = append(store, first);
        copy.powerLoss();
        Recovered again = open(copy).recovered();
        if (again.storage().equals(found.storage()) && !again.range().last().equals(second)) {
            throw Violation.of(
                    "Corruption",
                    "peer %s synced %s after corruption (%s), but its recovered log ends at %s",
                    peer,
                    second,
                    corruption,
                    again.range().last());
        }
    }

    private @Nullable Rot inTheNewestSegment(SimDisk copy) {
        String newest = copy.files().stream()
                .filter(name -> name.startsWith("log/"))
                .max(String::compareTo)
                .orElseThrow();
        for (int i = 0; i < DRAWS; i++) {
            Rot corruption = copy.chooseCorruption(random);
            if (corruption != null
                    && corruption.besides() == null
                    && corruption.file().equals(newest)) {
                return corruption;
            }
        }
        return null;
    }

    private Zxid append(Store store, Zxid last) throws IOException {
        RequestBlock nothing = new RequestBlock.Builder(64)
                .add(RecordKind.VOID, 0, peer.value(), 1, 1, ByteBuffer.allocate(0))
                .build();
        int leadership = store.recovered().range().ends().leadership();
        Batch batch = new BatchBuilder(last, new Zxid(last.value() + 1), 0, leadership)
                .add(nothing)
                .build();
        store.perform(new StoreOp.Append(batch));
        store.sync();
        return batch.last();
    }

    /** Checks that a power loss during quarantine loses no file with useful content (rule B8). */
    void checkQuarantine(Rot corruption, Recovered was) throws IOException {
        // A meta file with no more information than a new one may be overwritten.
        if (was.range().last().equals(Zxid.NONE) || corruption.besides() != null) {
            return;
        }
        SimDisk copy = disk.copy(false, random);
        copy.corrupt(corruption);
        SimDisk corrupted = copy.copy(false, random);
        copy.crashAtOperation(1 + random.nextInt(CHANGES));
        try {
            open(copy);
            return;
        } catch (SimulatedCrash _) {
            copy.powerLoss();
        }
        // If the corruption showed only after the crash, a normal recovery has already removed leftover files.
        if (open(copy).recovered().storage().equals(was.storage())
                || open(corrupted.copy(false, random)).recovered().storage().equals(was.storage())) {
            return;
        }
        for (String name : corrupted.files()) {
            boolean unfinished = name.startsWith("snapshots/") && !name.endsWith(".snap");
            if (!name.startsWith("quarantine/")
                    && !unfinished
                    && corrupted.size(name) > 0
                    && !isKept(name, bytes(corrupted, name), copy)) {
                throw Violation.of(
                        "Corruption",
                        "peer %s (%s) lost power during quarantine, and file %s is missing from %s",
                        peer,
                        corruption,
                        name,
                        copy.files());
            }
        }
    }

    private static boolean isKept(String name, ByteBuffer content, SimDisk on) throws IOException {
        for (String each : on.files()) {
            if ((each.equals(name) || each.endsWith("/" + name))
                    && bytes(on, each).equals(content)) {
                return true;
            }
        }
        return false;
    }

    private static ByteBuffer bytes(SimDisk on, String name) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(on.size(name));
        try (DiskFile file = on.open(name, false)) {
            file.read(0, bytes);
        }
        return bytes.flip();
    }

    private Store open(SimDisk copy) throws IOException {
        return SimDirectories.PRODUCTION.open(copy, peer, segmentBytes, random);
    }
}
