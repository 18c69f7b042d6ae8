package io.zab.storage;

import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.epoch;
import static io.zab.storage.Histories.open;
import static io.zab.storage.Histories.promise;
import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.StoreOp;
import io.zab.storage.disk.InMemoryDisk;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A log read keeps little more heap alive than the length of the batches that it returns. */
class LogReadMemoryTest {
    @Test
    void readReturnsLimitedNumberOfTinyBatches() throws IOException {
        assertThat(readAfterAppending(5000)).hasSize(4096);
    }

    @Test
    void readBatchesDoNotShareTheReadBuffer() throws IOException {
        assertThat(readAfterAppending(10))
                .hasSize(10)
                .allSatisfy(batch -> assertThat(batch.compact()).isSameAs(batch));
    }

    private static List<Batch> readAfterAppending(int batches) throws IOException {
        try (DiskStore store = open(new InMemoryDisk())) {
            promise(store, 1);
            store.perform(new StoreOp.Append(epoch(Zxid.NONE, 1)));
            for (int i = 0; i < batches; i++) {
                store.perform(new StoreOp.Append(batch(z(1, i), 1, 8)));
            }
            store.sync();
            return ((ReadResult.Batches) store.read(new ReadOp.ReadLog(z(1, 0), 1 << 20))).batches();
        }
    }
}
