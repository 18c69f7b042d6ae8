package io.zab.transport.netty;

import io.netty.buffer.ByteBuf;
import io.zab.message.Message;
import io.zab.transport.netty.codec.Encoded;
import io.zab.transport.netty.codec.MessageEncoder;
import io.zab.transport.netty.wire.Wire;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The outgoing messages of one link, in an urgent and an ordinary lane. Urgent messages are written first, even between
 * two pieces of a long message. The caller adds messages in send order, so a later message never overtakes an urgent
 * one. Confined to the event loop.
 */
final class OutboundLanes {
    /** The maximum piece of raw bytes, which bounds how long an urgent message waits. */
    static final int PIECE_BYTES = 64 << 10;

    /** The estimated size of a message without its raw bytes, for the queue limit. */
    static final int MESSAGE_BYTES = 128;

    private static final Wire.Piece PIECE = Wire.Piece.getDefaultInstance();

    private final ArrayDeque<Message> urgent = new ArrayDeque<>();
    private final ArrayDeque<Message> ordinary = new ArrayDeque<>();

    // The unwritten raw bytes of a partly written message, or null.
    private @Nullable ByteBuffer rest;

    /** Returns the size that {@code message} adds to the queue. */
    static long weigh(Message message) {
        return MESSAGE_BYTES + (long) message.dataBytes();
    }

    void add(Message message) {
        (message instanceof Message.Urgent ? urgent : ordinary).add(message);
    }

    boolean isEmpty() {
        return urgent.isEmpty() && ordinary.isEmpty() && rest == null;
    }

    /**
     * Writes the next frame, if there is one.
     *
     * @return the {@linkplain #weigh size} of the message that this removed from the queue, or 0
     */
    long writeNext(ByteBuf out) {
        Message next = urgent.poll();
        if (next != null) {
            return write(next, out);
        }
        if (rest != null) {
            writePiece(rest, out);
            return 0;
        }
        next = ordinary.poll();
        return next == null ? 0 : write(next, out);
    }

    private long write(Message message, ByteBuf out) {
        Encoded encoded = MessageEncoder.encode(message);
        ByteBuffer raw = encoded.raw();
        if (raw == null || !raw.hasRemaining()) {
            if (raw != null && encoded.checksum()) {
                encoded.frame().setRawCrc32C(0);
            }
            writeFrame(encoded.frame().build(), out);
            return weigh(message);
        }
        if (encoded.checksum()) {
            encoded.frame().setRawCrc32C(Encoded.checksum(raw));
        }
        int here = Math.min(PIECE_BYTES, raw.remaining());
        encoded.frame().setRawTotal(raw.remaining()).setRawHere(here);
        writeFrame(encoded.frame().build(), out);
        writeRaw(raw, here, out);
        return weigh(message);
    }

    private void writePiece(ByteBuffer raw, ByteBuf out) {
        int here = Math.min(PIECE_BYTES, raw.remaining());
        writeFrame(Wire.Frame.newBuilder().setPiece(PIECE).setRawHere(here).build(), out);
        writeRaw(raw, here, out);
    }

    private void writeRaw(ByteBuffer raw, int here, ByteBuf out) {
        int end = raw.limit();
        raw.limit(raw.position() + here);
        out.writeBytes(raw);
        raw.limit(end);
        rest = raw.hasRemaining() ? raw : null;
    }

    /** Writes one frame without raw bytes. */
    static void writeFrame(Wire.Frame frame, ByteBuf out) {
        byte[] bytes = frame.toByteArray();
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        out.writeInt(bytes.length).writeInt((int) crc.getValue()).writeBytes(bytes);
    }
}
