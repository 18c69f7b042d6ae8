package io.zab.transport.netty;

import com.google.protobuf.InvalidProtocolBufferException;
import io.zab.testkit.internal.fuzz.Checksums;
import io.zab.transport.netty.wire.Wire;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Repairs a mutated stream of frames, so that a fuzzer gets past its checksums. */
public final class FrameChecksums {
    private static final int HEADER_BYTES = 8;

    private FrameChecksums() {}

    /**
     * Returns the stream with valid checksums for frames and for raw bytes that come in one piece. A frame that claims
     * more bytes than remain is shortened.
     */
    public static byte[] repair(byte[] stream) {
        ByteBuffer in = ByteBuffer.wrap(stream);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        while (in.remaining() > HEADER_BYTES && in.getInt(in.position()) > 0) {
            int claimed = in.getInt();
            in.getInt();
            byte[] body = take(in, claimed);
            byte[] raw = {};
            try {
                Wire.Frame frame = Wire.Frame.parseFrom(body);
                raw = take(in, frame.getRawHere());
                if (frame.hasRecords()) {
                    Checksums.repairBatch(raw, 0);
                }
                if (frame.hasRawCrc32C() && raw.length == frame.getRawTotal()) {
                    body = frame.toBuilder()
                            .setRawCrc32C(Checksums.of(raw, 0, raw.length))
                            .build()
                            .toByteArray();
                }
            } catch (InvalidProtocolBufferException _) {
                // The reader must reject this frame.
            }
            out.writeBytes(ByteBuffer.allocate(HEADER_BYTES)
                    .putInt(body.length)
                    .putInt(Checksums.of(body, 0, body.length))
                    .array());
            out.writeBytes(body);
            out.writeBytes(raw);
        }
        out.writeBytes(take(in, in.remaining()));
        return out.toByteArray();
    }

    private static byte[] take(ByteBuffer in, int wanted) {
        byte[] bytes = new byte[Math.max(0, Math.min(wanted, in.remaining()))];
        in.get(bytes);
        return bytes;
    }
}
