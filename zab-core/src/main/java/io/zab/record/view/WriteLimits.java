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
    private final int activeVersion;
    private final boolean checksVersions;
    private long bytes;
    private int version = 1;

    WriteLimits(int bytesMax, int activeVersion, int ownVersion) {
        this.bytesMax = bytesMax;
        this.activeVersion = activeVersion;
        this.checksVersions = activeVersion < ownVersion;
    }

    /** A value that was stored under a higher limit may still be read. */
    byte[] encode(MapCodec codec, Object value, byte @Nullable [] stored) {
        return value instanceof EncodedValue given
                ? given.bytes()
                : codec.encodeValue(value, Math.max(bytesMax, stored == null ? 0 : stored.length));
    }

    /** Encodes a value that was decoded and not put. Returns the stored bytes if only its constructors have changed it. */
    byte[] encodeIfChanged(MapCodec codec, Object value, byte[] stored) {
        byte[] encoded;
        try {
            encoded = encode(codec, value, stored);
        } catch (PayloadTooLargeException e) {
            byte[] unchanged = codec.reconstruct(stored);
            if (Arrays.equals(encode(codec, value, unchanged), unchanged)) {
                return stored;
            }
            throw e;
        }
        return Arrays.equals(encoded, stored) || Arrays.equals(encoded, codec.reconstruct(stored)) ? stored : encoded;
    }

    /**
     * Returns the write to propose.
     *
     * @param value null for a removal
     */
    Step admit(MapCodec codec, Step write, @Nullable Object value) {
        bytes += PatchFormat.sizeOf(write);
        if (bytes > bytesMax) {
            throw new PayloadTooLargeException("Not applied: the writes take more than " + bytesMax + " bytes");
        }
        byte[] encoded = write.value();
        if (value == null || encoded == null) {
            return write;
        } else if (value instanceof EncodedValue given) {
            version = Math.max(version, checksVersions ? given.since() : 1);
            return write;
        }
        codec.requireReadable(encoded);
        if (checksVersions) {
            version = Math.max(version, codec.sinceOfKey(write.key().bytes()));
            int needed = codec.sinceOfValue(value);
            if (needed > activeVersion && codec.encodeValueFor(activeVersion, value, encoded) instanceof byte[] older) {
                version = Math.max(version, activeVersion);
                return new Step(write.key(), write.seen(), true, older);
            }
            version = Math.max(version, needed);
        }
        return write;
    }

    int version() {
        return version;
    }
}
