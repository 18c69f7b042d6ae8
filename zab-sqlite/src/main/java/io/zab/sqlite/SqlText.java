package io.zab.sqlite;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * SQL with two upper-case masks of the same length, in which a pattern cannot match inside a comment or a string.
 *
 * @param keywords has spaces for comments, and {@code #} for all that is quoted
 * @param names is like {@code keywords}, but shows a quoted word, because SQLite accepts even a string as a name
 */
record SqlText(String sql, String keywords, String names, String verb) {
    private static final Pattern TRIGGER = Pattern.compile("\\s*CREATE\\s+(TEMP\\w*\\s+)?TRIGGER\\b");
    private static final Pattern ROLLBACK_ACTION =
            Pattern.compile("\\b(?:(?:(?:INSERT|UPDATE)\\s+OR|ON\\s+CONFLICT)\\s+|RAISE\\s*\\(\\s*)(ROLLBACK)\\b");
    private static final char BYTE_ORDER_MARK = 0xFEFF;

    private SqlText(String sql, String keywords, String names) {
        this(sql, keywords, names, firstWord(keywords.stripLeading()));
    }

    static SqlText of(String sql) {
        char[] keywords = new char[sql.length()];
        char[] names = new char[sql.length()];
        for (int at = 0, end; at < sql.length(); at = end) {
            char first = sql.charAt(at);
            end = endOfToken(sql, at);
            boolean blank = first == BYTE_ORDER_MARK || ((first == '-' || first == '/') && end > at + 1);
            boolean quoted = "'\"`[".indexOf(first) >= 0;
            boolean word = quoted && endOfWord(sql, at + 1) == end - 1;
            for (int i = at; i < end; i++) {
                char upper = sql.charAt(i) > 127 || sql.charAt(i) == '$' ? '_' : Character.toUpperCase(sql.charAt(i));
                keywords[i] = blank ? ' ' : quoted ? '#' : upper;
                names[i] = !word ? keywords[i] : i == at || i == end - 1 ? ' ' : upper;
            }
        }
        return new SqlText(sql, new String(keywords), new String(names));
    }

    /** A doubled quote counts as the end of one token and the start of the next. */
    private static int endOfToken(String sql, int at) {
        char first = sql.charAt(at);
        return switch (first) {
            case '\'', '"', '`' -> after(sql, String.valueOf(first), at + 1);
            case '[' -> after(sql, "]", at + 1);
            case '-' -> sql.startsWith("--", at) ? after(sql, "\n", at) : at + 1;
            case '/' -> sql.startsWith("/*", at) ? after(sql, "*/", at + 2) : at + 1;
            case BYTE_ORDER_MARK -> at + 1;
            default -> Math.max(at + 1, endOfWord(sql, at));
        };
    }

    private static int after(String sql, String end, int from) {
        int found = sql.indexOf(end, from);
        return found < 0 ? sql.length() : found + end.length();
    }

    private static int endOfWord(String text, int from) {
        int end = from;
        while (end < text.length()
                && (text.charAt(end) > 127 || text.charAt(end) == '_' || Character.isLetterOrDigit(text.charAt(end)))) {
            end++;
        }
        return end;
    }

    static String quote(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /** Splits at the semicolons that are outside a trigger's body, and omits empty statements. */
    List<SqlText> statements() {
        List<SqlText> all = new ArrayList<>();
        for (int start = 0, part = 0, end; part <= sql.length(); part = end + 1) {
            int semicolon = keywords.indexOf(';', part);
            end = semicolon < 0 ? sql.length() : semicolon;
            if (semicolon < 0
                    || !TRIGGER.matcher(keywords).region(start, end).lookingAt()
                    || keywords.substring(part, end).strip().equals("END")) {
                all.add(slice(start, end));
                start = end + 1;
            }
        }
        all.removeIf(statement -> statement.keywords.isBlank());
        return all;
    }

    private SqlText slice(int from, int to) {
        return new SqlText(sql.substring(from, to), keywords.substring(from, to), names.substring(from, to));
    }

    /** Returns an error's message with the start of this statement, on one line. */
    String describe(Throwable error) {
        return oneLine(error.getMessage() + ", in ") + quoted();
    }

    private static String oneLine(String text) {
        return text.replaceAll("[\\s\\p{Cc}]+", " ");
    }

    String quoted() {
        String text = sql.substring(keywords.length() - keywords.stripLeading().length())
                .strip();
        return '"' + oneLine(text.length() > 200 ? text.substring(0, 200) + "..." : text) + '"';
    }

    private static String firstWord(String text) {
        return text.substring(0, endOfWord(text, 0));
    }

    /** Returns each match of a pattern that ends with an opening parenthesis, up to the closing one. */
    List<SqlText> groups(Pattern opening) {
        List<SqlText> groups = new ArrayList<>();
        for (Matcher found = opening.matcher(names); found.find(); ) {
            int end = found.end();
            for (int depth = 1; depth > 0 && end < sql.length(); end++) {
                depth += keywords.charAt(end) == '(' ? 1 : keywords.charAt(end) == ')' ? -1 : 0;
            }
            groups.add(slice(found.start() - (keywords.charAt(found.start()) == '#' ? 1 : 0), end));
        }
        return groups;
    }

    /** Returns the SQL with the first group of each match replaced. */
    String replace(Pattern pattern, String replacement) {
        StringBuilder result = new StringBuilder();
        int copied = 0;
        for (Matcher found = pattern.matcher(keywords); found.find(); copied = found.end(1)) {
            result.append(sql, copied, found.start(1)).append(replacement);
        }
        return result.append(sql, copied, sql.length()).toString();
    }

    /** The conflict action ROLLBACK would also discard the earlier commands of the same commit. */
    String withAbortForRollback() {
        return keywords.contains("ROLLBACK") ? replace(ROLLBACK_ACTION, "ABORT") : sql;
    }
}
