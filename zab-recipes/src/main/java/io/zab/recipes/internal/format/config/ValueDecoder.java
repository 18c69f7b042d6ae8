package io.zab.recipes.internal.format.config;

import io.zab.Codec;
import io.zab.codec.CodecLayout;
import io.zab.recipes.config.TextCodecs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Decodes a key's value, and fails where one of zab's binary codecs would misread text, or the reverse. */
public final class ValueDecoder {
    /** Binary data is often printable, so this matches only a plain number: fewer than 1 in 10^9 random longs. */
    private static final Pattern NUMBER = Pattern.compile(" *+[+-]?[\\d.][\\d.,_]*+([eE][+-]?\\d++)?\\s*+");

    private static final Codec<Long> CHECKED_LONGS = Codec.checked(Codec.longs());

    private ValueDecoder() {}

    /** One random int in 100,000 spells a number, and a program may store many. So this trusts values below a long. */
    public static <T> T decode(Codec<T> codec, byte[] bytes) throws IOException {
        return decode(codec, bytes, Long.BYTES);
    }

    /**
     * Operators type settings, so this also suspects values of an int's size. Their text keeps the length prefix of the
     * key's earlier value, which a service that has moved to {@link TextCodecs} must therefore accept.
     */
    public static <T> T decodeSetting(Codec<T> codec, byte[] bytes) throws IOException {
        if (isTextCodec(codec) && hasLengthPrefix(bytes)) {
            byte[] text = Arrays.copyOfRange(bytes, Integer.BYTES, bytes.length);
            if (text.length > 0 && IntStream.range(0, text.length).allMatch(i -> (text[i] & 0xff) >= '\t')) {
                return codec.decode(text);
            }
        }
        return decode(codec, bytes, Integer.BYTES);
    }

    private static boolean isTextCodec(Codec<?> codec) {
        return codec.getClass().getEnclosingClass() == TextCodecs.class;
    }

    private static <T> T decode(Codec<T> codec, byte[] bytes, int textBytesMin) throws IOException {
        T value = codec.decode(bytes);
        Class<?> type = codec.getClass();
        if (bytes.length >= textBytesMin
                && type.getPackageName().equals(CodecLayout.class.getPackageName())
                && isTypedNumber(bytes)
                && isBinary(codec)) {
            throw new IOException("the value is text, but the codec is binary. Use TextCodecs for such a value");
        }
        if (hasLengthPrefix(bytes) && isTextCodec(codec)) {
            throw new IOException("the value is binary, as from Codec.strings(), but the codec is one of TextCodecs");
        }
        return value;
    }

    /** A checked codec may wrap one for text. The other binary codecs need a length, so they cannot decode text. */
    private static boolean isBinary(Codec<?> codec) {
        return Codec.checked(codec).equals(CHECKED_LONGS)
                || CodecLayout.of(codec).isPresent();
    }

    private static boolean isTypedNumber(byte[] bytes) {
        for (byte each : bytes) {
            if (each < '\t') {
                return false;
            }
        }
        return NUMBER.matcher(new String(bytes, StandardCharsets.US_ASCII)).matches();
    }

    private static boolean hasLengthPrefix(byte[] bytes) {
        return bytes.length >= Integer.BYTES && ByteBuffer.wrap(bytes).getInt() == bytes.length - Integer.BYTES;
    }
}
