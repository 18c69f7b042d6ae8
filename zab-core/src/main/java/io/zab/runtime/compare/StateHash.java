package io.zab.runtime.compare;

import io.zab.Snapshot;
import io.zab.storage.ViewOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** Hashes a view as it is written. Two CRCs give 64 bits at the speed of memory. All versions of zab must agree on the result. */
public final class StateHash {
    private StateHash() {}

    public static long of(Snapshot view, ViewOutput.Check cancel) throws IOException {
        var low = new CheckedOutputStream(OutputStream.nullOutputStream(), new CRC32());
        var high = new CheckedOutputStream(low, new CRC32C());
        ViewOutput.writeView(view, high, cancel, () -> {});
        return high.getChecksum().getValue() << 32 | low.getChecksum().getValue();
    }
}
