package io.zab.embedded.internal.client;

import io.zab.embedded.internal.TypedText;
import java.util.List;
import java.util.regex.Pattern;

/** Parses the files that hold tokens, in the forms in which editors and shells save them. */
public final class TokenText {
    public static final String SYNTAX = "16 to 1024 letters, digits or characters of -._~+/=";

    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/=-]{16,1024}");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cf}\\x00\\x1A]");
    private static final Pattern COMMENT = Pattern.compile("^[\\p{IsWhite_Space}\"']*(;|//).*|#.*", Pattern.DOTALL);

    /** A colon within {@code record=NAME:read} is none. What follows it would otherwise be the right to read everything else. */
    private static final Pattern SEPARATORS = Pattern.compile(
            "(?:[,|\"'\u2018\u2019\u201C\u201D\\p{IsWhite_Space}]|(?<!\\b(?i:record)=[\\w.*:-]{0,128}):)++");

    private TokenText() {}

    /** Returns the words of each line. A blank line or a comment has none. */
    public static List<List<String>> lines(String text) {
        return INVISIBLE
                .matcher(text)
                .replaceAll("")
                .lines()
                .map(line -> SEPARATORS
                        .splitAsStream(COMMENT.matcher(line).replaceFirst(""))
                        .filter(word -> !word.isEmpty())
                        .toList())
                .toList();
    }

    public static boolean isToken(String word) {
        return TOKEN.matcher(word).matches();
    }

    /**
     * Returns a client's token. The text may also be a copy of its line in a node's file.
     *
     * @throws IllegalArgumentException with a message that completes the name of the text's source
     */
    public static String single(String text) {
        List<List<String>> lines =
                lines(text).stream().filter(words -> !words.isEmpty()).toList();
        if (lines.size() != 1) {
            throw new IllegalArgumentException(
                    lines.isEmpty() ? "holds no token" : "has " + lines.size() + " lines. Keep only one token");
        }
        String token = lines.getFirst().getFirst();
        if (TypedText.isUndecodable(token)) {
            throw new IllegalArgumentException(TypedText.UNDECODABLE.strip());
        } else if (!isToken(token)) {
            throw new IllegalArgumentException("does not start with a token, which has " + SYNTAX);
        }
        return token;
    }
}
