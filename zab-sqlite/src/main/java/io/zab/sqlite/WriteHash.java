package io.zab.sqlite;

import io.zab.Zxid;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteJDBCLoader;

/** Hashes what one command passes to SQLite. It is never stored, and a wrong result only moves the next scan. */
final class WriteHash {
    /** Another version of SQLite may compute other values from the same input. */
    private static final int DRIVER = SQLiteJDBCLoader.getVersion().hashCode();

    private long hash;

    /** Takes null, text, a number or bytes. */
    void add(@Nullable Object input) {
        if (input instanceof byte[] blob) {
            CRC32C crc = new CRC32C();
            crc.update(blob);
            mix(crc.getValue());
        } else {
            mix(input == null ? -1 : input.hashCode());
        }
    }

    private void mix(long value) {
        hash = Long.rotateLeft((hash + value + 1) * 0x9E3779B97F4A7C15L, 31);
    }

    /** Returns 0 if the command has written nothing. */
    long finish(Zxid position) {
        if (hash != 0) {
            mix(position.value() + DRIVER);
        }
        return hash;
    }
}
