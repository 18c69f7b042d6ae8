package io.zab.codec;

import io.zab.Codec;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.function.ToIntFunction;

/** The implementations behind {@link Codec}'s methods, which document them, and behind a mount's codec. */
public final class Codecs {
    /** The {@code since} function of a codec that was given none. */
    public static final ToIntFunction<Object> UNVERSIONED = _ -> 1;

    private Codecs() {}

    public static <T> byte[] encode(Codec<T> codec, T value) throws IOException {
        return ByteOutput.encodeAsStream(codec, value, ByteOutput.UNLIMITED);
    }

    public static <T> byte[] encode(Codec<T> codec, T value, int bytesMax) throws IOException {
        return OwnEncoding.isUsedBy(codec) ? codec.encode(value) : ByteOutput.encodeAsStream(codec, value, bytesMax);
    }

    public static <T> T decode(Codec<T> codec, byte[] bytes) throws IOException {
        ByteInput in = new ByteInput(bytes);
        T value = codec.read(new DataInputStream(in));
        in.requireEnd();
        return value;
    }

    public static Codec<String> strings() {
        return ValueCodecs.STRINGS;
    }

    public static Codec<byte[]> bytes() {
        return ValueCodecs.BYTES;
    }

    public static Codec<Long> longs() {
        return ValueCodecs.LONGS;
    }

    public static <T> Codec<T> records(Class<T> type) {
        return RecordCodec.of(type);
    }

    public static <T> Codec<T> checked(Codec<T> codec) {
        return codec instanceof CheckedCodec<T> ? codec : new CheckedCodec<>(codec);
    }

    public static <T> Codec<T> of(
            Codec.ToBytes<? super T> toBytes, Codec.FromBytes<? extends T> fromBytes, ToIntFunction<? super T> since) {
        return checked(new LibraryCodec<T>(toBytes, fromBytes, since));
    }

    /** Returns whether a codec cannot tell which version a command needs: it has only two functions, or the default {@code since}. */
    public static boolean isUnversioned(Codec<?> codec) {
        if (codec instanceof CheckedCodec<?> checked) {
            return isUnversioned(checked.inner());
        } else if (codec instanceof LibraryCodec<?> library) {
            return library.versionOf().equals(UNVERSIONED);
        }
        try {
            return codec.getClass().getMethod("since", Object.class).getDeclaringClass() == Codec.class;
        } catch (NoSuchMethodException | LinkageError _) {
            return false; // An obfuscator has renamed it, or an optional class is missing.
        }
    }

    /** Returns a codec with the same bytes, which refuses a value with components that it does not know. */
    public static <T> Codec<T> forCommands(Codec<T> codec) {
        return EvolvingCodec.forCommands(codec);
    }
}
