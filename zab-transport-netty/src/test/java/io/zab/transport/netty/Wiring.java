package io.zab.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.zab.message.Message;
import io.zab.transport.netty.codec.FrameReader;
import io.zab.transport.netty.codec.MalformedFrameException;
import io.zab.transport.netty.codec.MessageDecoder;
import io.zab.transport.netty.wire.Wire;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes like a link, without a socket. */
public final class Wiring {
    static final int FRAME_MAX = 1 << 20;
    static final int RAW_MAX = 4 << 20;

    private Wiring() {}

    /** Returns the bytes written when all the messages are sent at once. */
    public static byte[] bytes(List<? extends Message> messages) {
        OutboundLanes lanes = new OutboundLanes();
        messages.forEach(lanes::add);
        ByteBuf out = Unpooled.buffer();
        while (!lanes.isEmpty()) {
            lanes.writeNext(out);
        }
        byte[] bytes = new byte[out.readableBytes()];
        out.readBytes(bytes);
        return bytes;
    }

    /** Returns the bytes written when {@code meanwhile} is sent after the first piece of a long message. */
    public static byte[] bytes(Message first, Message meanwhile) {
        OutboundLanes lanes = new OutboundLanes();
        lanes.add(first);
        ByteBuf out = Unpooled.buffer();
        lanes.writeNext(out);
        lanes.add(meanwhile);
        while (!lanes.isEmpty()) {
            lanes.writeNext(out);
        }
        byte[] bytes = new byte[out.readableBytes()];
        out.readBytes(bytes);
        return bytes;
    }

    /** Returns the bytes of one frame. */
    public static byte[] bytes(Wire.Frame frame) {
        ByteBuf out = Unpooled.buffer();
        OutboundLanes.writeFrame(frame, out);
        byte[] bytes = new byte[out.readableBytes()];
        out.readBytes(bytes);
        return bytes;
    }

    /** Decodes the first {@code length} bytes, delivered in chunks of {@code step} bytes. */
    public static List<Message> messages(byte[] bytes, int length, int step) throws MalformedFrameException {
        return decode(bytes, length, step, (frame, raw) -> MessageDecoder.decode(Samples.SENDER, frame, raw));
    }

    public interface Decoder<T> {
        T decode(Wire.Frame frame, byte[] raw) throws MalformedFrameException;
    }

    /** Like {@link #messages}, with a decoder for each frame. */
    public static <T> List<T> decode(byte[] bytes, int length, int step, Decoder<T> decoder)
            throws MalformedFrameException {
        List<T> messages = new ArrayList<>();
        FrameReader reader = new FrameReader(FRAME_MAX, RAW_MAX, new FrameReader.Sink() {
            @Override
            public void frame(Wire.Frame frame, byte[] raw) throws MalformedFrameException {
                messages.add(decoder.decode(frame, raw));
            }

            @Override
            public void progress() {}
        });
        for (int at = 0; at < length; at += step) {
            reader.read(Unpooled.wrappedBuffer(bytes, at, Math.min(step, length - at)));
        }
        return messages;
    }
}
