package io.zab.http.internal.http;

import java.io.ByteArrayOutputStream;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/** Validates keys and converts them to and from URL paths. */
public final class Keys {
    /** The maximum key length, in bytes of UTF-8. */
    public static final int BYTES_MAX = 512;

    private Keys() {}

    /**
     * Validates a key and returns it.
     *
     * @throws IllegalArgumentException if the key is empty, too long or not valid Unicode
     */
    public static String checked(String key) {
        return checked("key", key);
    }

    /** Like {@link #checked(String)} for any name. {@code what} is the noun for error messages, such as "lock name". */
    public static String checked(String what, String key) {
        try {
            int bytes = StandardCharsets.UTF_8
                    .newEncoder()
                    .onMalformedInput(CodingErrorAction.REPORT)
                    .encode(CharBuffer.wrap(key))
                    .remaining();
            if (bytes < 1 || bytes > BYTES_MAX) {
                throw new IllegalArgumentException(
                        "A " + what + " must have 1 to " + BYTES_MAX + " bytes of UTF-8; this one has " + bytes);
            }
            return key;
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("The " + what + " is not valid Unicode text", e);
        }
    }

    /** Percent-encodes a key as one URL path segment. */
    public static String encode(String key) {
        return URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /**
     * Decodes a percent-encoded key. A plus sign is not decoded to a space.
     *
     * @throws IllegalArgumentException if the encoding or the key is invalid
     */
    public static String decode(String encoded) {
        return decode("key", encoded);
    }

    /** Like {@link #decode(String)} for any name. {@code what} is the noun for error messages. */
    public static String decode(String what, String encoded) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < encoded.length(); i++) {
            char c = encoded.charAt(i);
            if (c == '%') {
                bytes.write(hex(what, encoded, i + 1) << 4 | hex(what, encoded, i + 2));
                i += 2;
            } else if (c < 128) {
                bytes.write(c);
            } else {
                throw new IllegalArgumentException("The " + what + " contains a raw '" + c + "'; percent-encode it");
            }
        }
        try {
            String key = StandardCharsets.UTF_8
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPORT)
                    .decode(ByteBuffer.wrap(bytes.toByteArray()))
                    .toString();
            return checked(what, key);
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "The " + what + " is not valid UTF-8 after percent-decoding: " + encoded, e);
        }
    }

    private static int hex(String what, String encoded, int at) {
        int digit = at < encoded.length() ? Character.digit(encoded.charAt(at), 16) : -1;
        if (digit < 0) {
            throw new IllegalArgumentException(
                    "A percent sign in a " + what + " must be followed by two hexadecimal digits: " + encoded);
        }
        return digit;
    }
}
