package io.zab.embedded.internal;

import static io.zab.embedded.internal.ZabLog.LOG;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads values as people type them. Properties files and env files keep the quotes and comments that a shell drops. */
public final class TypedText {
    /** Completes the name of a setting that {@link #isUndecodable is undecodable}. */
    public static final String UNDECODABLE = " has bytes that are not valid UTF-8. Save its file as UTF-8."
            + " For a variable or an argument, set a locale such as LC_ALL=C.UTF-8";

    private static final String QUOTE = "[\"'`\u2018\u2019\u201C\u201D]";
    private static final String BLANK = "[\\p{IsWhite_Space}\\p{Cf}]";
    private static final String COMMENT = BLANK + "(#|;|!|//)";

    private record Mistake(Predicate<String> test, String advice) {
        Mistake(String pattern, String advice) {
            this(Pattern.compile(pattern).asPredicate(), advice);
        }
    }

    /** The start of a line of settings, if the group is a key. */
    private static final Pattern NEXT_LINE = Pattern.compile("(?i)(?=(zab[._][\\w.\\[\\]-]+)\\s*[=:])");

    private static final List<Mistake> PATH_MISTAKES = List.of(
            new Mistake(
                    path -> NEXT_LINE.matcher(path).results().anyMatch(line -> isKey(line.group(1))),
                    "If its line ends in a backslash, remove that, because it joins the next line to the path"),
            new Mistake(
                    "\\$[{(A-Za-z_]|%[A-Za-z_]\\w*%|\\{\\{|<.*>",
                    "Define the value of its placeholder, or write the full path"),
            new Mistake("^~", "Write the home directory in full"),
            new Mistake("^(classpath|file):", "Use a file system path without a prefix"),
            new Mistake("^#|" + COMMENT, "Move the comment to a line of its own"),
            new Mistake("^" + QUOTE + "|" + QUOTE + "$|^=|[,;]$", "Remove the punctuation around the path"),
            new Mistake("\\p{Cntrl}|^[A-Za-z]:[^/\\\\]", "A backslash begins an escape, so use forward slashes"));

    private TypedText() {}

    /** Returns a value without a trailing comment, quotes and invisible characters around it. */
    public static String value(String typed) {
        return unquote(trim(typed).replaceFirst(COMMENT + ".*", ""));
    }

    /** Returns whether the text has the character that a decoder puts in the place of invalid bytes. */
    public static boolean isUndecodable(String text) {
        return text.indexOf('\uFFFD') >= 0;
    }

    /** Also drops a byte order mark that was read as ISO 8859-1, as {@code Properties.load} reads a stream. */
    private static String trim(String text) {
        return text.replaceAll("^(\u00EF\u00BB\u00BF)?" + BLANK + "*|" + BLANK + "+$", "");
    }

    /** Returns a key without a byte order mark that a {@code FileReader} has read as ASCII or in a code page. */
    static String key(String typed) {
        return unquote(typed.replaceFirst("^(\uFFFD{3}|\\P{ASCII}\u00BB\\P{ASCII})", ""));
    }

    private static String unquote(String text) {
        return trim(trim(text).replaceFirst("^" + QUOTE + "(.*)" + QUOTE + "$", "$1"));
    }

    /**
     * Returns the path that was meant. Taken literally, a mistyped one would start the node on a new, empty directory.
     * So would a corrected one if the node already runs on the literal path, which therefore wins once it holds data.
     *
     * @throws PropertyException if the meaning is unclear
     */
    public static Path path(String name, String typed) {
        // The second form is the first in Base64. A message must not show a private key.
        if (typed.contains("-----BEGIN") || typed.contains("LS0tLS1CRUdJT")) {
            throw new PropertyException(
                    name + " was given as PEM text. Save the text in a file, and give that file's path");
        }
        String meant = unquote(typed);
        String advice = meant.isEmpty() ? "Specify a path" : advice(meant);
        String setting = name + " is \"" + printable(typed) + "\"";
        File literal = new File(typed);
        if ((advice != null || !meant.equals(typed)) && holdsData(literal)) {
            LOG.warn(
                    "{}, which looks mistyped, but {} holds data and stays in use. To correct it, stop the node and move the data first",
                    setting,
                    printable(literal.getAbsolutePath()));
            return literal.toPath();
        }
        if (advice != null && !isDeliberate(new File(meant))) {
            throw new PropertyException(
                    setting + ". " + advice + ". If the name is intended, create it first and give its absolute path");
        }
        return PropertyException.naming(name, () -> Path.of(meant));
    }

    private static boolean isKey(String name) {
        return Key.isNearAny(name.replaceAll("\\[.*]", ""));
    }

    private static boolean holdsData(File path) {
        String[] entries = path.list();
        return !path.getPath().isEmpty() && (entries == null ? path.isFile() : entries.length > 0);
    }

    /** Returns whether the unusual part of an absolute path exists, as a volume named {@code disk #2} would. */
    private static boolean isDeliberate(File path) {
        File existing = path;
        while (existing != null && !existing.exists()) {
            existing = existing.getParentFile();
        }
        return path.isAbsolute()
                && existing != null
                && advice(existing.getPath()) != null
                && advice(path.getPath().substring(existing.getPath().length())) == null;
    }

    private static @Nullable String advice(String path) {
        return PATH_MISTAKES.stream()
                .filter(mistake -> mistake.test.test(path))
                .map(Mistake::advice)
                .findFirst()
                .orElse(null);
    }

    /** Escapes the characters that could forge or hide a part of a message. */
    public static String escapeControls(String typed) {
        StringBuilder text = new StringBuilder();
        typed.chars().forEach(c -> {
            switch (c) {
                case '\n' -> text.append("\\n");
                case '\t' -> text.append("\\t");
                default -> text.append(isControl(c) ? String.format(Locale.ROOT, "\\u%04x", c) : Character.toString(c));
            }
        });
        return text.toString();
    }

    /** Includes Unicode's separators of lines and paragraphs, and its bidirectional controls. */
    private static boolean isControl(int c) {
        return Character.isISOControl(c)
                || c == 0x061c
                || (c >= 0x200e && c <= 0x200f)
                || (c >= 0x2028 && c <= 0x202e)
                || (c >= 0x2066 && c <= 0x2069);
    }

    static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
    }
}
