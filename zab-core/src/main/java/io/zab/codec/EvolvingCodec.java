package io.zab.codec;

import io.zab.Codec;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;

/**
 * The codec that {@link Codec#records} returns: a derived layout, and the header with its {@link Additions}.
 *
 * @param type the record or sealed interface
 * @param hasAdditions whether some record in the layout has gained a component
 * @param strict whether a component that the layout lacks is an error
 */
record EvolvingCodec<T>(Class<?> type, Codec<T> layout, boolean hasAdditions, boolean strict)
        implements Codec<T>, PrefixedCodec<T> {
    /** Returns the codec for a state machine's commands. A replica that ignored a component would diverge. */
    static <T> Codec<T> forCommands(Codec<T> codec) {
        if (codec instanceof CheckedCodec<T> checked) {
            return new CheckedCodec<>(forCommands(checked.inner()));
        }
        return codec instanceof EvolvingCodec<T> derived
                ? new EvolvingCodec<>(derived.type, derived.layout, derived.hasAdditions, true)
                : codec;
    }

    @Override
    public void write(T value, DataOutput out) throws IOException {
        CodecWatch.beforeWrite(type);
        if (hasAdditions) {
            StreamedValue.write(layout, value, out, StreamedValue.BUFFER_BYTES);
        } else {
            layout.write(value, out);
        }
    }

    @Override
    public T read(DataInput in) throws IOException {
        CodecWatch.beforeRead(type);
        if (hasAdditions) {
            return Additions.read(layout, in, strict);
        }
        // Another kind of DataInput may have another byte order.
        return layout.read(in instanceof DataInputStream ? new ByteInput(new byte[Long.BYTES], 0, in) : in);
    }

    @Override
    public byte[] encode(T value) throws IOException {
        return encode(value, ByteOutput.UNLIMITED);
    }

    @Override
    public byte[] encode(T value, int bytesMax) throws IOException {
        CodecWatch.beforeWrite(type);
        return hasAdditions ? Additions.encode(layout, value, bytesMax) : ByteOutput.encode(layout, value, bytesMax);
    }

    @Override
    public T decode(byte[] bytes) throws IOException {
        CodecWatch.beforeRead(type);
        if (!Additions.hasHeader(bytes)) {
            return decodePlain(bytes);
        }
        // A value without additions may start with the marker's bytes too. Prefer the form that this codec writes.
        if (hasAdditions) {
            try {
                return Additions.decode(layout, bytes, strict);
            } catch (IOException withHeader) {
                try {
                    return ByteInput.decode(layout, bytes);
                } catch (IOException _) {
                    throw withHeader;
                }
            }
        }
        try {
            return ByteInput.decode(layout, bytes);
        } catch (IOException _) {
            return Additions.decode(layout, bytes, strict);
        }
    }

    @Override
    public byte[] encodeAfter(byte prefix, T value) throws IOException {
        ByteOutput out = ByteOutput.borrow();
        out.write(prefix);
        if (hasAdditions) {
            out.write(Additions.encode(layout, value));
        } else {
            layout.write(value, out);
        }
        return out.finishAndReturn();
    }

    @Override
    public T decodeAfterPrefix(byte[] bytes) throws IOException {
        ByteInput in = new ByteInput(bytes);
        in.readByte();
        T value = read(in);
        in.requireEnd();
        return value;
    }

    private T decodePlain(byte[] bytes) throws IOException {
        try {
            return ByteInput.decode(layout, bytes);
        } catch (EOFException _) {
            throw new EOFException("the value ends early, after " + bytes.length
                    + " bytes. If its record has gained a component, mark that with @Since");
        }
    }

    @Override
    public int since(T value) {
        return layout.since(value);
    }
}
