package io.zab.recipes.internal.process.config;

import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.config.TextCodecs;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once if one of zab's binary codecs has decoded what looks like text, or the reverse. It still returns the value,
 * because the bytes may only happen to look so.
 */
final class MismatchWarningCodec<T> implements Codec<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);

    private final Codec<T> codec;
    private final String subject;
    private final AtomicBoolean warned = new AtomicBoolean();

    MismatchWarningCodec(Codec<T> codec, String subject) {
        this.codec = Objects.requireNonNull(codec, "codec");
        this.subject = subject;
    }

    @Override
    public T decode(byte[] bytes) throws IOException {
        T value = codec.decode(bytes);
        Class<?> type = codec.getClass();
        if (type.getPackageName().equals(Codec.class.getPackageName()) && isText(bytes)) {
            warn(
                    "looks like text, but was read with a binary codec. Use TextCodecs for a value that is written as text");
        } else if (type.getEnclosingClass() == TextCodecs.class && hasLengthPrefix(bytes)) {
            warn(
                    "looks like a value of Codec.strings(), but was read with TextCodecs. Use the same codec on both sides");
        }
        return value;
    }

    private static boolean isText(byte[] bytes) {
        for (byte each : bytes) {
            if ((each < ' ' || each > '~') && each != '\n' && each != '\r') {
                return false;
            }
        }
        return bytes.length > 0;
    }

    private static boolean hasLengthPrefix(byte[] bytes) {
        return bytes.length >= Integer.BYTES && ByteBuffer.wrap(bytes).getInt() == bytes.length - Integer.BYTES;
    }

    private void warn(String finding) {
        if (!warned.getAndSet(true)) {
            LOG.warn("{} is probably misread: it {}", subject, finding);
        }
    }

    @Override
    public byte[] encode(T value) throws IOException {
        return codec.encode(value);
    }

    @Override
    public void write(T value, DataOutput out) throws IOException {
        codec.write(value, out);
    }

    @Override
    public T read(DataInput in) throws IOException {
        return codec.read(in);
    }
}
