package io.zab.http.internal.records;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.io.SerializedString;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** Configures Jackson for entries. Their JSON is UTF-8, so that {@code grep} finds a name, but cannot control a terminal. */
final class Syntax {
    private static final int DEPTH_MAX = 256;
    private static final int NUMBER_CHARS_MAX = 1_000;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .characterEscapes(new Escapes())
            .rootValueSeparator("")
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE, JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            // The keys of a map are names, and a shared table would keep them.
            .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(DEPTH_MAX)
                    .maxNumberLength(NUMBER_CHARS_MAX)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private Syntax() {}

    static JsonGenerator generator(OutputStream out) {
        return FACTORY.createGenerator(ObjectWriteContext.empty(), out);
    }

    static void writeString(String text, JsonGenerator out) {
        if (hasSupplementary(text)) {
            out.writeString(new WithPairs(text));
        } else {
            out.writeString(text);
        }
    }

    static void writeName(String text, JsonGenerator out) {
        if (hasSupplementary(text)) {
            out.writeName(new WithPairs(text));
        } else {
            out.writeName(text);
        }
    }

    private static boolean hasSupplementary(String text) {
        return text.codePointCount(0, text.length()) < text.length();
    }

    /** Keeps the characters above U+FFFF as they are. {@link Escapes} sees one unit at a time, so it escapes their halves. */
    private static final class WithPairs extends SerializedString {
        private static final long serialVersionUID = 1;
        private static final Pattern BACKSLASH_OR_PAIR = Pattern.compile("\\\\(?:\\\\|u(d[89ab]..)\\\\u(d[c-f]..))");

        WithPairs(String text) {
            super(text);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (JsonGenerator out = generator(bytes)) {
                out.writeString(text);
            }
            String quoted = bytes.toString(StandardCharsets.UTF_8);
            _quotedUTF8Ref = BACKSLASH_OR_PAIR
                    .matcher(quoted.substring(1, quoted.length() - 1))
                    .replaceAll(WithPairs::unescape)
                    .getBytes(StandardCharsets.UTF_8);
        }

        private static String unescape(MatchResult found) {
            if (found.group(1) == null) {
                return "$0";
            }
            int character = Character.toCodePoint(
                    (char) HexFormat.fromHexDigits(found.group(1)), (char) HexFormat.fromHexDigits(found.group(2)));
            return Character.getType(character) == Character.FORMAT ? "$0" : Character.toString(character);
        }
    }

    static JsonParser parser(String text) {
        return FACTORY.createParser(ObjectReadContext.empty(), text);
    }

    /** Skips a byte order mark. Jackson's own decoder would guess the encoding, and accept some malformed UTF-8. */
    static JsonParser parser(byte[] utf8) {
        int start =
                utf8.length >= 3 && utf8[0] == (byte) 0xEF && utf8[1] == (byte) 0xBB && utf8[2] == (byte) 0xBF ? 3 : 0;
        return FACTORY.createParser(
                ObjectReadContext.empty(),
                new InputStreamReader(
                        new ByteArrayInputStream(utf8, start, utf8.length - start),
                        StandardCharsets.UTF_8.newDecoder()));
    }

    static void requireEnd(JsonParser in) {
        if (in.nextToken() != null) {
            throw new InvalidEntryException("not JSON: more text follows the value");
        }
    }

    /** Replaces those of Jackson's messages that name its settings. */
    static InvalidEntryException explain(JacksonException failure) {
        if (failure.getCause() instanceof CharacterCodingException) {
            return new InvalidEntryException("the text is not UTF-8");
        }
        return new InvalidEntryException(
                switch (failure) {
                    case StreamConstraintsException _ ->
                        "the JSON nests deeper than " + DEPTH_MAX + " levels, or has a number of more than "
                                + NUMBER_CHARS_MAX + " digits";
                    case UnexpectedEndOfInputException _ -> "not JSON: the text ends early";
                    default ->
                        "not JSON: "
                                + failure.getOriginalMessage()
                                        .replaceFirst("(?s)(: enable `| \\(for | \\(not recognized).*", "");
                });
    }

    private static final class Escapes extends CharacterEscapes {
        private static final long serialVersionUID = 1;
        private static final int DELETE = 0x7F;

        private final int[] ascii = standardAsciiEscapesForJSON();

        Escapes() {
            ascii[DELETE] = ESCAPE_STANDARD;
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return ascii;
        }

        /** A key may have an unpaired surrogate, and a command takes U+FFFD in an argument for a locale's error. */
        @Override
        public @Nullable SerializableString getEscapeSequence(int unit) {
            boolean escaped = switch (Character.getType(unit)) {
                case Character.CONTROL,
                        Character.FORMAT,
                        Character.LINE_SEPARATOR,
                        Character.PARAGRAPH_SEPARATOR,
                        Character.SURROGATE -> true;
                default -> unit == 0xFFFD;
            };
            return escaped ? new SerializedString("\\u" + HexFormat.of().toHexDigits((char) unit)) : null;
        }
    }
}
