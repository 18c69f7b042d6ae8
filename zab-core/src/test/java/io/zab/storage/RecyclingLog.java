package io.zab.storage;

import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.epoch;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.EpochEnds;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A store that recycles its segments, and whose housekeeping runs only when the test says so. */
final class RecyclingLog implements AutoCloseable {
    static final int SEGMENT_BYTES = 4096;

    final Disk disk;
    final List<Batch> history = new ArrayList<>();
    DiskStore store;
    Zxid durable = Zxid.NONE;

    private Background.Steps steps = () -> false;

    RecyclingLog(Disk disk) {
        this.disk = disk;
    }

    RecyclingLog start() throws IOException {
        store = DiskStore.open(
                disk,
                "a test",
                "orders",
                Histories.PEER,
                () -> Histories.STORAGE,
                SEGMENT_BYTES,
                queued -> steps = queued,
                new SplittableRandom(1)::nextLong);
        store.reviewSpares(true);
        Histories.promise(store, 1);
        write(epoch(Zxid.NONE, 1));
        return this;
    }

    /** Writes one group. */
    void write(Batch... batches) throws IOException {
        for (Batch batch : batches) {
            history.add(batch);
            store.perform(new StoreOp.Append(batch));
        }
        store.sync();
        durable = batches[batches.length - 1].last();
    }

    void writeSmall() throws IOException {
        write(batch(durable));
    }

    /** Writes groups that each fill a segment. */
    void fill(int segments) throws IOException {
        for (int i = 0; i < segments; i++) {
            write(batch(durable, 1, SEGMENT_BYTES));
        }
    }

    /** Publishes a snapshot that makes all segments but the newest obsolete. */
    void snapshot() throws IOException {
        SnapshotHeader header = new SnapshotHeader(durable, EpochEnds.of(durable, 0), List.of(), List.of());
        try (OutputStream out = store.writeSnapshot(header)) {
            out.write(1);
        }
        store.perform(new StoreOp.PublishSnapshot(durable, durable));
    }

    /** Leaves spares, and a full segment, so that the next group goes into a spare. */
    RecyclingLog withSpares(int count) throws IOException {
        fill(count + 1);
        snapshot();
        finishHousekeeping();
        return this;
    }

    void step() throws IOException {
        steps.runNext();
    }

    void finishHousekeeping() throws IOException {
        steps.runAll();
    }

    List<String> spares() throws IOException {
        return disk.list("log").stream()
                .filter(name -> name.startsWith("next-"))
                .map(name -> "log/" + name)
                .toList();
    }

    /** Returns the spare that {@code meta} names. */
    String readySpare() throws IOException {
        try (DiskFile file = disk.open(MetaFile.NAME, false)) {
            return SegmentName.sparePath(MetaFile.read(file).meta().spare());
        }
    }

    String newestSegment() throws IOException {
        return "log/"
                + disk.list("log").stream()
                        .filter(name -> SegmentName.parse(name) != null)
                        .max(String::compareTo)
                        .orElseThrow();
    }

    /** Checks that {@code image} holds a prefix of the history that includes {@code least}, and returns its end. */
    Zxid checkRecovers(Disk image, Zxid least) throws IOException {
        DiskStore again = Histories.reopen(image, SEGMENT_BYTES);
        assertThat(again.recovered().quarantine()).isZero();
        Zxid base = again.recovered().range().base();
        Zxid last = again.recovered().range().last();
        assertThat(last).isGreaterThanOrEqualTo(least);
        assertThat(Histories.all(again, base))
                .isEqualTo(history.stream()
                        .filter(batch ->
                                batch.last().isAfter(base) && !batch.last().isAfter(last))
                        .toList());
        assertThat(image.list("log")).noneMatch(name -> name.startsWith("next-"));
        return last;
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
