package io.zab.codec;

import io.zab.Codec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The codecs of the record components that contain no other values. */
final class ValueCodecs {
    /** A length comes from untrusted bytes, so an array grows only as its content arrives. */
    private static final int FIRST_ALLOCATION_BYTES = 1 << 20;

    /** Comparing this many of an enum's names in place is faster than creating a string to look up. */
    private static final int COMPARED_CONSTANTS = 8;

    static final Codec<byte[]> BYTES = of(ValueCodecs::writeBytes, in -> readBytes(in, readLength(in)));
    static final Codec<String> STRINGS = of(ValueCodecs::writeString, ValueCodecs::readString);
    static final Codec<Long> LONGS = of((value, out) -> out.writeLong(value), DataInput::readLong);

    private ValueCodecs() {}

    interface Writer<T> {
        void write(T value, DataOutput out) throws IOException;
    }

    interface Reader<T> {
        T read(DataInput in) throws IOException;
    }

    static <T> Codec<T> of(Writer<T> writer, Reader<T> reader) {
        return new Pair<>(writer, reader);
    }

    private record Pair<T>(Writer<T> writer, Reader<T> reader) implements Codec<T> {
        @Override
        public void write(T value, DataOutput out) throws IOException {
            writer.write(value, out);
        }

        @Override
        public T read(DataInput in) throws IOException {
            return reader.read(in);
        }

        /** Declared, so that a mount accepts this codec at any version. */
        @Override
        public int since(T value) {
            return 1;
        }

        @Override
        public byte[] encode(T value) throws IOException {
            return ByteOutput.encode(this, value);
        }

        @Override
        public byte[] encode(T value, int bytesMax) throws IOException {
            return ByteOutput.encode(this, value, bytesMax);
        }

        @Override
        public T decode(byte[] bytes) throws IOException {
            return ByteInput.decode(this, bytes);
        }
    }

    /** Returns the codec of a type, or null if it is not one of these. */
    static @Nullable Codec<?> forType(Class<?> type) {
        if (type.isEnum()) {
            return enumNames(type);
        }
        return switch (type.getName()) {
            case "long", "java.lang.Long" -> LONGS;
            case "int", "java.lang.Integer" -> ValueCodecs.<Integer>of((v, out) -> out.writeInt(v), DataInput::readInt);
            case "short", "java.lang.Short" ->
                ValueCodecs.<Short>of((v, out) -> out.writeShort(v), DataInput::readShort);
            case "byte", "java.lang.Byte" -> ValueCodecs.<Byte>of((v, out) -> out.writeByte(v), DataInput::readByte);
            case "char", "java.lang.Character" ->
                ValueCodecs.<Character>of((v, out) -> out.writeChar(v), DataInput::readChar);
            case "float", "java.lang.Float" ->
                ValueCodecs.<Float>of((v, out) -> out.writeFloat(v), DataInput::readFloat);
            case "double", "java.lang.Double" ->
                ValueCodecs.<Double>of((v, out) -> out.writeDouble(v), DataInput::readDouble);
            case "boolean", "java.lang.Boolean" ->
                ValueCodecs.<Boolean>of((v, out) -> out.writeBoolean(v), DataInput::readBoolean);
            case "java.lang.String" -> STRINGS;
            case "[B" -> BYTES;
            default -> JdkValueCodecs.forType(type);
        };
    }

    @SuppressWarnings("ArrayRecordComponent")
    private record StoredConstant(Enum<?> constant, byte[] bytes) {
        static StoredConstant of(Enum<?> constant) {
            ByteOutput out = new ByteOutput(0);
            try {
                out.writeUTF(constant.name());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return new StoredConstant(constant, out.finish());
        }
    }

    private static Codec<Enum<?>> enumNames(Class<?> type) {
        Map<String, Enum<?>> constants = new HashMap<>();
        for (Object constant : type.getEnumConstants()) {
            constants.put(((Enum<?>) constant).name(), (Enum<?>) constant);
        }
        StoredConstant[] compared = Arrays.stream(type.getEnumConstants())
                .limit(COMPARED_CONSTANTS)
                .map(constant -> StoredConstant.of((Enum<?>) constant))
                .toArray(StoredConstant[]::new);
        return of((value, out) -> out.writeUTF(value.name()), in -> {
            if (in instanceof ByteInput bytes) {
                for (StoredConstant candidate : compared) {
                    if (bytes.trySkip(candidate.bytes())) {
                        return candidate.constant();
                    }
                }
            }
            String name = in.readUTF();
            Enum<?> constant = constants.get(name);
            if (constant == null) {
                throw new IOException(type.getName() + " has no constant " + name);
            }
            return constant;
        });
    }

    private static void writeString(String value, DataOutput out) throws IOException {
        if (out instanceof ByteOutput bytes) {
            if (bytes.tryWriteString(value)) {
                return;
            }
            bytes.requireRoom(value.length());
        }
        if (out instanceof AsciiOutput stream && isAscii(value)) {
            stream.writeInt(value.length());
            stream.writeAscii(value);
            return;
        }
        for (int at = 0; at < value.length(); at++) {
            // getBytes would silently replace an unpaired surrogate with a question mark.
            if (Character.isSurrogate(value.charAt(at))
                    && !Character.isSupplementaryCodePoint(value.codePointAt(at++))) {
                throw new IOException(
                        "a string has an unpaired surrogate at index " + (at - 1) + ", which UTF-8 cannot represent");
            }
        }
        writeBytes(value.getBytes(StandardCharsets.UTF_8), out);
    }

    private static boolean isAscii(String value) {
        for (int at = 0; at < value.length(); at++) {
            if (value.charAt(at) > 0x7F) {
                return false;
            }
        }
        return true;
    }

    private static void writeBytes(byte[] value, DataOutput out) throws IOException {
        out.writeInt(value.length);
        out.write(value);
    }

    private static String readString(DataInput in) throws IOException {
        int length = readLength(in);
        return in instanceof ByteInput bytes && length <= bytes.available()
                ? bytes.readString(length)
                : new String(readBytes(in, length), StandardCharsets.UTF_8);
    }

    static byte[] readBytes(DataInput in, int length) throws IOException {
        byte[] bytes = new byte[Math.min(length, FIRST_ALLOCATION_BYTES)];
        in.readFully(bytes);
        while (bytes.length < length) {
            int filled = bytes.length;
            bytes = Arrays.copyOf(bytes, (int) Math.min(length, 2L * filled));
            in.readFully(bytes, filled, bytes.length - filled);
        }
        return bytes;
    }

    static int readLength(DataInput in) throws IOException {
        int length = in.readInt();
        if (length < 0) {
            throw new IOException("a stored length is negative: " + length);
        }
        return length;
    }
}
