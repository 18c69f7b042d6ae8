package io.zab.storage;

import static io.zab.storage.Histories.all;
import static io.zab.storage.Histories.append;
import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.epoch;
import static io.zab.storage.Histories.promise;
import static io.zab.storage.Histories.reopen;
import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Zxid;
import io.zab.message.Batch;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Unlike silent corruption, a read error may be temporary, so it causes no quarantine and changes nothing. */
class UnreadableTest {
    private static final long SEGMENT_BYTES = 1 << 20;

    @Test
    void startFailsWhileSectorIsUnreadableAndSucceedsLater() throws IOException {
        CrashingDisk disk = new CrashingDisk();
        List<Batch> written;
        try (DiskStore store = Histories.open(disk, SEGMENT_BYTES)) {
            promise(store, 1);
            written = append(store, epoch(Zxid.NONE, 1), batch(z(1, 0), 1, 300), batch(z(1, 1), 2, 300));
        }
        String log = "log/" + disk.list("log").get(0);
        Map<String, byte[]> before = Quarantined.files(disk);
        refuses(disk, Identity.NAME, 0);
        refuses(disk, MetaFile.NAME, 0);
        refuses(disk, MetaFile.NAME, 4096);
        refuses(disk, log, 0);
        refuses(disk, log, 512);
        assertThat(Quarantined.files(disk)).containsExactlyEntriesOf(before);
        try (DiskStore store = reopen(disk, SEGMENT_BYTES)) {
            assertThat(store.recovered().storage()).isEqualTo(Histories.STORAGE);
            assertThat(all(store, Zxid.NONE)).isEqualTo(written);
        }
    }

    private static void refuses(CrashingDisk disk, String name, long at) {
        assertThatThrownBy(() -> reopen(new FailingDisk(disk, name, at).disk(), SEGMENT_BYTES))
                .as("%s at %s", name, at)
                .isInstanceOf(IOException.class)
                .hasStackTraceContaining(FailingDisk.FAILURE);
    }
}
