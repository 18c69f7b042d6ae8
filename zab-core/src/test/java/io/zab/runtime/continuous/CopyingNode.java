package io.zab.runtime.continuous;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.BootId;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.FormationId;
import io.zab.message.PeerEntry;
import io.zab.message.Place;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.storage.BackupFile;
import io.zab.storage.disk.NewFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** The copy of one node without its threads. The test decides what it applies, and what its own log holds. */
final class CopyingNode {
    static final FormationId CLUSTER = new FormationId(new UUID(1, 2));
    static final Position FIRST = new Position(new Place(Zxid.of(1, 3), 11), 1_000);

    final Path folder;
    final List<Batch> ownLog = new ArrayList<>();
    final LogWriter.Target target;
    AppliedLog applied;
    Copier copier;
    LogWriter.Space space = _ -> {};
    byte[] layouts = {};
    private int backups;

    CopyingNode(Path cluster, int id) throws IOException {
        this(cluster, id, CLUSTER);
    }

    CopyingNode(Path cluster, int id, FormationId clusterId) throws IOException {
        folder = Files.createDirectories(cluster.resolve("node-" + id));
        target = new LogWriter.Target(folder, clusterId, id);
        restartAt(new Position(new Place(Zxid.of(1, 2), 11), 0), 1 << 20);
        applied.add(next(applied.position(), 1, FIRST.millis()), false);
    }

    static Batch next(Position after, int records, long millis) {
        RequestBlock.Builder block = new RequestBlock.Builder(64);
        for (int i = 0; i < records; i++) {
            block.add(RecordKind.TRANSACTION, 0, 1, 1, 1, ByteBuffer.allocate(8).putLong(0, millis));
        }
        return new BatchBuilder(
                        after.zxid(),
                        after.zxid().plus(1),
                        millis,
                        after.place().leadership())
                .add(block.build())
                .build();
    }

    static Batch nextEpoch(Position after, int leadership, long millis) {
        return new BatchBuilder(after.zxid(), Zxid.of(after.zxid().epoch() + 1, 0), millis, leadership)
                .add(RecordKind.EPOCH, ByteBuffer.allocate(0))
                .build();
    }

    /** Begins another process, whose state is a snapshot. */
    void restartAt(Position snapshot, long queueBytes) {
        applied = new AppliedLog(queueBytes);
        applied.restore(headerAt(snapshot));
        copier = new Copier(
                applied,
                after -> ownLog.stream()
                        .dropWhile(batch -> !batch.previous().equals(after))
                        .limit(3)
                        .toList(),
                target,
                bytes -> space.require(bytes));
    }

    SnapshotHeader headerAt(Position position) {
        PeerId peer = PeerId.of(1);
        var voters = new TreeMap<>(Map.of(peer, new StorageId(new UUID(3, 4))));
        return new SnapshotHeader(
                position.zxid(),
                EpochEnds.of(position.zxid(), position.place().leadership()),
                List.of(new ConfigurationEntry(
                        Zxid.of(1, 0), new Configuration(target.cluster(), voters, 1 << 20), Zxid.of(1, 1))),
                List.of(new PeerEntry(peer, Zxid.of(1, 2), new BootId(new UUID(5, 6)), 1)));
    }

    Zxid apply(Batch batch) {
        ownLog.add(batch);
        applied.add(batch, true);
        return batch.last();
    }

    /** Applies a batch of two records for each time, and returns the last zxid. */
    Zxid write(long... millis) {
        for (long each : millis) {
            apply(next(applied.position(), 2, each));
        }
        return applied.position().zxid();
    }

    void copy() throws IOException {
        copier.copyThrough(applied.position(), layouts, true);
    }

    Path backUp() throws IOException {
        applied.cut();
        Path file = folder.resolve("0000000" + ++backups + "-20270110T020000Z-" + target.node() + ".backup");
        try (NewFile target = NewFile.create(file)) {
            BackupFile.write(
                    target, headerAt(applied.position()), 1, out -> out.write(new byte[99]), () -> {}, () -> {});
            target.publish();
        }
        return file;
    }

    List<Path> logFiles() throws IOException {
        return FolderListing.entries(folder).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .sorted()
                .toList();
    }
}
