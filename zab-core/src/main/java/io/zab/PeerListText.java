package io.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Splits a peer list into entries, removing the quotes and invisible characters that files and editors add. */
final class PeerListText {
    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");
    private static final Pattern QUOTE = Pattern.compile("[\"'\u2018\u2019\u201C\u201D]");
    private static final Pattern SPACES = Pattern.compile("[\\p{IsWhite_Space}\\p{javaWhitespace}]+");
    private static final Pattern SPACES_AFTER_ID = Pattern.compile(" ?([=@]) ?");

    /** A space separates entries only before an id, so that a stray space is reported as part of its entry. */
    private static final Pattern SEPARATOR = Pattern.compile(" ?[,;] ?| (?=[^ ,;=@]+[=@])");

    /** A semicolon before an id: at the start of a line, or attached to the id where the lines have been joined. */
    private static final Pattern COMMENTED_ID = Pattern.compile("(?:(?:^|\\v)\\h*+;[;\\h]*+|\\h;)\\+?(\\d++)\\h*+[=@]");

    private PeerListText() {}

    /** Returns the ids of the entries that look commented out with a semicolon, as in an INI file. */
    static List<String> commentedIds(String text) {
        String list = QUOTE.matcher(INVISIBLE.matcher(text).replaceAll("")).replaceAll("");
        return COMMENTED_ID.matcher(list).results().map(id -> id.group(1)).toList();
    }

    /** Returns the entries. A separator at the end is ignored; any other extra one yields an empty entry. */
    static List<String> entries(String text) {
        String list = INVISIBLE.matcher(text).replaceAll("");
        list = QUOTE.matcher(list).replaceAll(" ");
        list = SPACES.matcher(list).replaceAll(" ").strip();
        // JSON arrays and the toString() of lists and maps.
        if (list.startsWith("[") && list.endsWith("]") || list.startsWith("{") && list.endsWith("}")) {
            list = list.substring(1, list.length() - 1).strip();
        }
        list = SPACES_AFTER_ID.matcher(list).replaceAll("$1");
        List<String> entries = new ArrayList<>(List.of(SEPARATOR.split(list, -1)));
        if (entries.getLast().isEmpty()) {
            entries.removeLast();
        }
        return entries;
    }

    /** Returns whether a quote is left open, which suggests that the list was cut off at a space or line break. */
    static boolean hasOpenQuote(String text) {
        return QUOTE.matcher(text).results().count() % 2 == 1;
    }

    /** Quotes text for an error message, escaping characters that are invisible or would break the line. */
    static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (char c : text.toCharArray()) {
            quoted.append(c != ' ' && isInvisible(c) ? String.format(Locale.ROOT, "\\u%04X", (int) c) : c);
        }
        return quoted.append('"').toString();
    }

    /** Returns whether a character is a space, a control character or a format character. */
    static boolean isInvisible(int c) {
        return Character.isISOControl(c) || Character.isSpaceChar(c) || Character.getType(c) == Character.FORMAT;
    }
}
