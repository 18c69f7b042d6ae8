package io.zab.transport.netty.codec;

import io.zab.transport.netty.wire.Wire;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An outgoing message: its frame and a reference to the raw bytes that follow it.
 *
 * @param frame the frame, without the length and checksum of the raw bytes
 * @param raw the raw bytes from position 0, or null
 * @param checksum whether the frame must carry a checksum of the raw bytes; a batch has its own
 */
public record Encoded(Wire.Frame.Builder frame, @Nullable ByteBuffer raw, boolean checksum) {
    static Encoded of(Wire.Frame.Builder frame) {
        return new Encoded(frame, null, false);
    }

    int rawBytes() {
        return raw == null ? 0 : raw.remaining();
    }

    public static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }
}
