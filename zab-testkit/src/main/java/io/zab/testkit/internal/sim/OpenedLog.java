package io.zab.testkit.internal.sim;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.Recovered;
import io.zab.storage.Store;
import io.zab.testkit.internal.model.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Reads the log of an opened directory through the interface that the protocol uses. */
final class OpenedLog {
    private OpenedLog() {}

    /** Returns all batches after the log's base. */
    static List<Batch> content(Store store) throws IOException {
        Recovered found = store.recovered();
        List<Batch> all = new ArrayList<>();
        Zxid at = found.range().base();
        while (!at.equals(found.range().last())) {
            ReadResult read = store.read(new ReadOp.ReadLog(at, 1 << 20));
            if (!(read instanceof ReadResult.Batches batches)) {
                throw Violation.of("Recovery", "the log cannot be read after %s: %s", at, read);
            }
            all.addAll(batches.batches());
            at = all.getLast().last();
        }
        return all;
    }
}
