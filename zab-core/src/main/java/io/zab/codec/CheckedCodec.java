package io.zab.codec;

import io.zab.Codec;
import io.zab.PayloadTooLargeException;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The codec that {@link Codec#checked} returns. */
record CheckedCodec<T>(Codec<T> inner) implements Codec<T> {
    @Override
    public void write(T value, DataOutput out) throws IOException {
        ByteOutput trial = new ByteOutput(ByteOutput.COMMAND_BYTES);
        inner.write(value, trial.asStream());
        byte[] bytes = trial.finish();
        T copy;
        try {
            ByteInput in = new ByteInput(bytes);
            copy = inner.read(new DataInputStream(in));
            in.requireEnd();
        } catch (IOException | RuntimeException e) {
            throw unreadable(value, e);
        }
        // The value is not written twice, because its collections may be iterable only once.
        if (out instanceof ByteOutput || out instanceof DataOutputStream) {
            out.write(bytes);
        } else {
            inner.write(copy, out); // It may have another byte order.
        }
    }

    @Override
    public byte[] encode(T value) throws IOException {
        return check(value, inner.encode(value));
    }

    @Override
    public byte[] encode(T value, int bytesMax) throws IOException {
        byte[] bytes = inner.encode(value, bytesMax);
        if (bytes.length > bytesMax) {
            throw new PayloadTooLargeException("Not applied: the value takes more than " + bytesMax + " bytes");
        }
        return check(value, bytes);
    }

    private byte[] check(T value, byte[] bytes) throws IOException {
        try {
            inner.decodePayload(ByteBuffer.wrap(bytes).asReadOnlyBuffer());
        } catch (IOException | RuntimeException e) {
            throw unreadable(value, e);
        }
        return bytes;
    }

    private IOException unreadable(T value, Exception cause) {
        return new IOException(
                "it cannot read back the " + value.getClass().getName() + " that it wrote: " + cause
                        + ". Make the codec read every type and byte that it writes",
                cause);
    }

    @Override
    public T read(DataInput in) throws IOException {
        return inner.read(in);
    }

    @Override
    public T decode(byte[] bytes) throws IOException {
        return inner.decode(bytes);
    }

    @Override
    public T decodePayload(ByteBuffer payload) throws IOException {
        return inner.decodePayload(payload);
    }

    @Override
    public int since(T value) {
        return inner.since(value);
    }
}
