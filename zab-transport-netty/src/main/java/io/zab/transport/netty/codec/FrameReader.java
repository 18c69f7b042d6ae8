package io.zab.transport.netty.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.zab.transport.netty.wire.Wire;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Splits a byte stream into frames and reassembles the pieces of long messages. Raw bytes are copied once, from the
 * socket buffer into the array that the message keeps.
 *
 * <p>Lengths are untrusted: each is checked against its limit before any allocation, and buffers grow with the bytes
 * that have actually arrived. Confined to the event loop.
 */
public final class FrameReader {
    /** Receives the reader's output. */
    public interface Sink {
        /**
         * Called for each complete message.
         *
         * @param raw its raw bytes, which the sink may keep
         */
        void frame(Wire.Frame frame, byte[] raw) throws MalformedFrameException;

        /** Called when raw bytes of an incomplete message have arrived. */
        void progress();
    }

    private static final int HEADER_BYTES = 8;

    /** Deeper than any valid frame. The limit protects the stack from malicious nesting. */
    private static final int RECURSION_MAX = 16;

    private static final int SCRATCH_BYTES = 1 << 10;
    private static final int SCRATCH_BYTES_MAX = 64 << 10;
    private static final byte[] NO_BYTES = {};
    private static final Parser<Wire.Frame> PARSER = DiscardUnknownFieldsParser.wrap(Wire.Frame.parser());

    private final Sink sink;
    private int frameBytesMax;
    private int rawBytesMax;

    /** The most that is allocated from a claimed length before the bytes arrive. */
    private int trustedBytes = 4 << 10;

    private boolean stopped;

    private final byte[] header = new byte[HEADER_BYTES];
    private int headerFilled;

    // The frame being read; valid once its header is complete.
    private int frameLength;
    private int frameChecksum;
    private byte[] frame = new byte[SCRATCH_BYTES];
    private int frameFilled;

    // The unread raw bytes that follow the last frame.
    private int rawLeftInFrame;

    // The message being reassembled, or null.
    private Wire.@Nullable Frame assembled;
    private int rawTotal;
    private byte[] raw = NO_BYTES;
    private int rawFilled;

    public FrameReader(int frameBytesMax, int rawBytesMax, Sink sink) {
        this.frameBytesMax = frameBytesMax;
        this.rawBytesMax = rawBytesMax;
        this.sink = sink;
    }

    /** Sets the limits for later frames. They are tighter during the handshake. */
    public void setLimits(int frameBytes, int rawBytes, int trusted) {
        this.frameBytesMax = frameBytes;
        this.rawBytesMax = rawBytes;
        this.trustedBytes = trusted;
    }

    /** Stops reading. The sink may call this. */
    public void stop() {
        stopped = true;
    }

    /** Reads all of {@code in}. */
    public void read(ByteBuf in) throws MalformedFrameException {
        while (!stopped && in.isReadable()) {
            if (rawLeftInFrame > 0) {
                readRaw(in);
            } else if (headerFilled < HEADER_BYTES) {
                readHeader(in);
            } else {
                readFrame(in);
            }
        }
    }

    private void readHeader(ByteBuf in) throws MalformedFrameException {
        int length = Math.min(in.readableBytes(), HEADER_BYTES - headerFilled);
        in.readBytes(header, headerFilled, length);
        headerFilled += length;
        if (headerFilled < HEADER_BYTES) {
            return;
        }
        frameLength = intAt(0);
        frameChecksum = intAt(4);
        frameFilled = 0;
        if (frameLength <= 0 || frameLength > frameBytesMax) {
            throw new MalformedFrameException(
                    "A frame claims " + frameLength + " bytes; 1 to " + frameBytesMax + " are allowed");
        }
    }

    private int intAt(int position) {
        return (header[position] & 0xFF) << 24
                | (header[position + 1] & 0xFF) << 16
                | (header[position + 2] & 0xFF) << 8
                | header[position + 3] & 0xFF;
    }

    private void readFrame(ByteBuf in) throws MalformedFrameException {
        int length = Math.min(in.readableBytes(), frameLength - frameFilled);
        frame = ensureCapacity(frame, frameFilled + length, frameLength);
        in.readBytes(frame, frameFilled, length);
        frameFilled += length;
        if (frameFilled < frameLength) {
            return;
        }
        headerFilled = 0;
        Wire.Frame whole = parse();
        if (frame.length > SCRATCH_BYTES_MAX) {
            frame = new byte[SCRATCH_BYTES];
        }
        if (whole.getBodyCase() == Wire.Frame.BodyCase.PIECE) {
            nextPiece(whole);
        } else if (whole.getRawTotal() != 0) {
            firstPiece(whole);
        } else if (whole.getRawHere() != 0) {
            throw new MalformedFrameException(whole.getRawHere() + " raw bytes follow a frame whose raw total is 0");
        } else if (assembled != null && !mayOvertake(whole)) {
            throw new MalformedFrameException(
                    whole.getBodyCase() + " came between the pieces of " + assembled.getBodyCase());
        } else {
            sink.frame(whole, NO_BYTES);
        }
    }

    private Wire.Frame parse() throws MalformedFrameException {
        CRC32C crc = new CRC32C();
        crc.update(frame, 0, frameLength);
        if ((int) crc.getValue() != frameChecksum) {
            throw new MalformedFrameException(String.format(
                    "A frame of %d bytes has checksum %08x, but its header says %08x",
                    frameLength, (int) crc.getValue(), frameChecksum));
        }
        try {
            CodedInputStream in = CodedInputStream.newInstance(frame, 0, frameLength);
            in.setRecursionLimit(RECURSION_MAX);
            Wire.Frame parsed = PARSER.parseFrom(in);
            in.checkLastTagWas(0);
            return parsed;
        } catch (IOException e) {
            throw new MalformedFrameException(
                    "A frame of " + frameLength + " bytes cannot be read: " + e.getMessage(), e);
        }
    }

    private static boolean mayOvertake(Wire.Frame frame) {
        return switch (frame.getBodyCase()) {
            case NOTIFY,
                    LINK_PING,
                    HEARTBEAT,
                    HEARTBEAT_ACK,
                    HAND_OVER,
                    READ_INDEX,
                    READ_INDEX_REPLY,
                    PING,
                    PONG,
                    ADDRESSES,
                    GOODBYE -> true;
            default -> false;
        };
    }

    private void firstPiece(Wire.Frame first) throws MalformedFrameException {
        int total = first.getRawTotal();
        if (total < 0 || total > rawBytesMax) {
            throw new MalformedFrameException(first.getBodyCase() + " claims " + Integer.toUnsignedString(total)
                    + " raw bytes; at most " + rawBytesMax + " are allowed");
        }
        if (assembled != null) {
            throw new MalformedFrameException(
                    first.getBodyCase() + " begins before " + assembled.getBodyCase() + " is complete");
        }
        assembled = first;
        rawTotal = total;
        rawFilled = 0;
        raw = NO_BYTES;
        expectRaw(first.getRawHere());
    }

    private void nextPiece(Wire.Frame piece) throws MalformedFrameException {
        if (assembled == null) {
            throw new MalformedFrameException("Received a piece that belongs to no message");
        }
        if (piece.getRawTotal() != 0) {
            throw new MalformedFrameException("A piece claims to begin a message");
        }
        expectRaw(piece.getRawHere());
    }

    private void expectRaw(int here) throws MalformedFrameException {
        if (here <= 0 || here > rawTotal - rawFilled) {
            throw new MalformedFrameException("A piece of " + Integer.toUnsignedString(here)
                    + " raw bytes arrived, but " + (rawTotal - rawFilled) + " of " + rawTotal + " remain");
        }
        rawLeftInFrame = here;
    }

    private void readRaw(ByteBuf in) throws MalformedFrameException {
        int length = Math.min(in.readableBytes(), rawLeftInFrame);
        raw = ensureCapacity(raw, rawFilled + length, rawTotal);
        in.readBytes(raw, rawFilled, length);
        rawFilled += length;
        rawLeftInFrame -= length;
        if (rawFilled < rawTotal) {
            sink.progress();
            return;
        }
        Wire.Frame whole = assembled;
        byte[] bytes = raw.length == rawTotal ? raw : Arrays.copyOf(raw, rawTotal);
        assembled = null;
        raw = NO_BYTES;
        if (whole != null) {
            sink.frame(whole, bytes);
        }
    }

    /** Returns {@code bytes}, grown if necessary to hold {@code needed} bytes, but never beyond {@code total}. */
    private byte[] ensureCapacity(byte[] bytes, int needed, int total) {
        if (bytes.length >= needed) {
            return bytes;
        }
        int length = Math.max(Math.max(needed, trustedBytes), bytes.length * 2);
        return Arrays.copyOf(bytes, Math.min(length, total));
    }
}
