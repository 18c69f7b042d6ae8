package io.zab.storage;

import static io.zab.storage.Histories.append;
import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.epoch;
import static io.zab.storage.Histories.promise;
import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.zab.DataDirectoryException;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.StoreOp;
import io.zab.storage.disk.InMemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogListingTest {
    private static final String FIRST = new SegmentName(Zxid.NONE, 1).path();
    private static final Zxid END = z(9, 0);

    private final InMemoryDisk disk = new InMemoryDisk();
    private final RecyclingLog log = new RecyclingLog(disk);
    private final List<Batch> listed = new ArrayList<>();

    private List<String> list(Zxid from, Zxid to) throws IOException {
        listed.clear();
        return LogListing.read(disk, from, to, listed::add);
    }

    /** Writes groups of 512 bytes, each with two batches of one record. */
    private void writePairs(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            log.write(batch(log.durable), batch(log.durable.plus(1)));
        }
    }

    private void flip(String name, int offset) throws IOException {
        DiskFile file = disk.open(name, false);
        ByteBuffer one = ByteBuffer.allocate(1);
        file.read(offset, one);
        file.write(offset, one.put(0, (byte) (one.get(0) ^ 0x40)).clear());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void agreesWithTheInspectionOnFlippedBytes(boolean recycled) throws IOException {
        log.start();
        if (recycled) {
            log.withSpares(2);
        }
        writePairs(11);
        list(Zxid.NONE, END);
        assertThat(listed).hasSizeGreaterThan(22).isSubsetOf(log.history);

        for (String name : disk.list("log")) {
            String path = "log/" + name;
            for (int offset = 0; offset < Math.min(4096, disk.open(path, false).size()); offset += 7) {
                flip(path, offset);
                Inspection found = Inspection.of(disk);
                var failure = catchThrowableOfType(DataDirectoryException.class, () -> list(Zxid.NONE, END));

                assertThat(failure == null)
                        .as("%s at %d: %s", path, offset, failure)
                        .isEqualTo(found.isSound());
                if (failure == null) {
                    assertThat(listed).hasSize((int) found.records());
                }
                if (!listed.isEmpty()) {
                    assertThat(log.history).containsSequence(listed);
                }
                flip(path, offset);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsCorruptionOnlyInItsRange(boolean inHeader) throws IOException {
        log.start();
        writePairs(11);
        flip(FIRST, 2 * 512 + (inHeader ? 20 : 350));
        int intact = inHeader ? 2 : 3;

        assertThatThrownBy(() -> list(Zxid.NONE, END)).hasMessageContainingAll("after 1:" + intact, FIRST, "from 1:5");
        assertThat(listed).isEqualTo(log.history.subList(0, intact + 1));
        list(z(1, 1), z(1, intact));
        assertThat(listed).isEqualTo(log.history.subList(1, intact + 1));
        list(z(1, 5), END);
        assertThat(listed).isEqualTo(log.history.subList(5, 23));
    }

    @Test
    void leavesOutAllOfATornGroup() throws IOException {
        log.start();
        writePairs(2);
        flip(FIRST, 2 * 512 + 350);

        assertThat(list(Zxid.NONE, END)).singleElement().asString().contains("after 1:2 is incomplete");
        assertThat(listed).isEqualTo(log.history.subList(0, 3));
    }

    @Test
    void reportsDurableRecordsThatAreCutOff() throws IOException {
        log.start();
        writePairs(2);
        promise(log.store, 2);
        disk.open(FIRST, false).setSize(2 * 512);

        assertThatThrownBy(() -> list(Zxid.NONE, END)).hasMessageContaining("after 1:2 cannot be read");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void reportsALostSegmentAfterTheRecordsThatItCanList(int index) throws IOException {
        log.start().fill(3);
        disk.delete("log/" + disk.list("log").stream().sorted().toList().get(index));

        assertThatThrownBy(() -> list(Zxid.NONE, END)).hasMessageContaining("missing");
        assertThat(listed).isEqualTo(index == 0 ? log.history.subList(2, 4) : log.history.subList(0, index + 1));
    }

    @Test
    void leavesOutTruncatedRecordsEvenWithoutMeta() throws IOException {
        log.start();
        writePairs(3);
        ByteBuffer untruncated = ByteBuffer.allocate(4 * 512);
        disk.open(FIRST, false).read(0, untruncated);
        promise(log.store, 2);
        log.store.perform(new StoreOp.Truncate(z(1, 3), Zxid.NONE));
        List<Batch> history = new ArrayList<>(log.history.subList(0, 4));
        history.addAll(append(log.store, epoch(z(1, 3), 2), batch(z(2, 0))));
        disk.open(FIRST, false).write(0, untruncated.flip());

        assertThat(list(Zxid.NONE, END)).isEmpty();
        assertThat(listed).isEqualTo(history);

        disk.delete(MetaFile.NAME);
        assertThatThrownBy(() -> list(Zxid.NONE, END)).hasMessageContainingAll("meta", "missing");
        assertThat(listed).isEqualTo(history);
    }

    @Test
    void notesThePartOfTheRangeThatASnapshotHasReplaced() throws IOException {
        log.start().withSpares(2);

        assertThat(list(z(1, 1), z(1, 2))).containsExactly("A snapshot has replaced the log up to 1:2.");
        assertThat(list(z(1, 3), END)).isEmpty();
        assertThat(listed).containsExactly(log.history.get(3));
    }

    @Test
    void stopsWhenItsReaderDoes() throws IOException {
        log.start();
        writePairs(3);

        LogListing.read(disk, Zxid.NONE, END, batch -> listed.add(batch) && listed.size() < 2);

        assertThat(listed).hasSize(2);
    }
}
