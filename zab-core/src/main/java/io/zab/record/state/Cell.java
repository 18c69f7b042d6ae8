package io.zab.record.state;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An encoded value, and the revision of the command that wrote it. The bytes must not be modified. */
@SuppressWarnings("ArrayRecordComponent")
public record Cell(long revision, byte[] value) {
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Cell cell && revision == cell.revision && Arrays.equals(value, cell.value);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(revision);
    }
}
