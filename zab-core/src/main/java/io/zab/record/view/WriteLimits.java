package io.zab.record.view;

import io.zab.PayloadTooLargeException;
import io.zab.codec.MapCodec;
import io.zab.record.state.PatchFormat;
import io.zab.record.state.Step;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Checks the size of one function's writes as they are encoded, and finds the version that they need. */
final class WriteLimits {
    private final int bytesMax;
    private final boolean checksVersions;
    private long bytes;
    private int version = 1;

    /** @param checksVersions false if the active version can read everything */
    WriteLimits(int bytesMax, boolean checksVersions) {
        this.bytesMax = bytesMax;
        this.checksVersions = checksVersions;
    }

    /** A value that was stored under a higher limit may still be read. */
    byte[] encode(MapCodec codec, Object value, byte @Nullable [] stored) {
        byte[] encoded = codec.encodeValue(value, Math.max(bytesMax, stored == null ? 0 : stored.length));
        return stored != null && !Arrays.equals(stored, encoded) && Arrays.equals(codec.reconstruct(stored), encoded)
                ? stored
                : encoded;
    }

    /** @param value null for a removal */
    void admit(MapCodec codec, Step write, @Nullable Object value) {
        bytes += PatchFormat.sizeOf(write);
        if (bytes > bytesMax) {
            throw new PayloadTooLargeException("Not applied: the writes take more than " + bytesMax + " bytes");
        }
        byte[] encoded = write.value();
        if (value != null && encoded != null) {
            codec.requireReadable(encoded);
            if (checksVersions) {
                version =
                        Math.max(version, Math.max(codec.sinceOfKey(write.key().bytes()), codec.sinceOfValue(value)));
            }
        }
    }

    int version() {
        return version;
    }
}
