package io.zab.sqlite;

import io.zab.Transaction;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;

/** Replaces SQLite's functions whose results differ between nodes. The replacements also serve defaults, triggers and views. */
final class LogFunctions implements AutoCloseable {
    static final List<String> TIME_FUNCTIONS =
            List.of("date", "time", "datetime", "julianday", "unixepoch", "strftime", "timediff");

    private static final List<String> REFUSED =
            List.of("sqlite_version", "sqlite_source_id", "sqlite_compileoption_get", "sqlite_compileoption_used");

    /** The driver adds these. They ignore SQLite's limit on a value's size, and report it as a node's lack of memory. */
    private static final List<String> UNBOUNDED = List.of("padl", "padr", "padc", "replicate");

    private static final int RANDOM_BYTES_MAX = 16 << 20;

    private final Database db;
    private final Consumer<String> onClockRead;

    private final MessageDigest sha256 = sha256();

    /** Still has the built-in functions. */
    private @Nullable Database calculator;

    private long zxid;
    private long millis;
    private long randomBlocks;
    private long changesBefore;
    private long clockReads;
    private @Nullable String now;

    /** @param onClockRead receives the name of a time function that was asked for the present time */
    LogFunctions(Database db, Consumer<String> onClockRead) throws SQLException {
        this.onClockRead = onClockRead;
        this.db = db;

        for (String name : TIME_FUNCTIONS) {
            Map<Integer, String> queries = new HashMap<>();
            define(
                    name,
                    name.equals("timediff") ? 2 : -1,
                    Function.FLAG_DETERMINISTIC,
                    (List<@Nullable Object> args) -> {
                        replaceClock(name, args);
                        return calculate(
                                queries.computeIfAbsent(
                                        args.size(),
                                        count -> "SELECT " + name + "("
                                                + String.join(",", Collections.nCopies(count, "?")) + ")"),
                                args);
                    });
        }
        define("current_date", 0, 0, _ -> now().substring(0, 10));
        define("current_time", 0, 0, _ -> now().substring(11, 19));
        define("current_timestamp", 0, 0, _ -> now().substring(0, 19).replace('T', ' '));
        // Like SQLite's, it is never the one value that has no abs().
        define(
                "random",
                0,
                0,
                _ -> Math.max(
                        -Long.MAX_VALUE,
                        ByteBuffer.wrap(randomBytes(Long.BYTES)).getLong()));
        define(
                "randomblob",
                1,
                0,
                (List<@Nullable Object> args) -> randomBytes(
                        calculate("SELECT CAST(? AS INTEGER)", args) instanceof Number size ? size.longValue() : 1));
        define("total_changes", 0, 0, _ -> db.connection.getDatabase().total_changes() - changesBefore);
        for (String name : UNBOUNDED) {
            define(name, 2, Function.FLAG_DETERMINISTIC | JavaFunction.ALL_ENCODINGS, _ -> {
                throw SqlRules.refusal(name + "()", "it could exhaust every node's memory. Use printf()");
            });
        }
        define(
                "rightstr",
                2,
                Function.FLAG_DETERMINISTIC | JavaFunction.ALL_ENCODINGS,
                (List<@Nullable Object> args) -> {
                    if (args.getFirst() != null
                            && calculate("SELECT CAST(?2 AS INTEGER)", args) instanceof Number length
                            && length.intValue() < 0) {
                        throw SqlRules.refusal("rightstr() with the length " + length, "it is negative. Use substr()");
                    }
                    return calculate("SELECT rightstr(?, ?)", args);
                });
        for (String name : REFUSED) {
            define(name, -1, 0, _ -> {
                throw SqlRules.refusal(name + "()", "it may differ between nodes. Use it only in a query");
            });
        }
    }

    static boolean followsTheLog(String function) {
        String name = function.toLowerCase(Locale.ROOT);
        return TIME_FUNCTIONS.contains(name)
                || name.matches("current_(date|time|timestamp)|random(blob)?|total_changes");
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Starts a command, for which {@code script} is 0, or one of the scripts that share an activation. */
    void begin(Transaction transaction, int script) throws SQLException {
        zxid = transaction.zxid().value();
        now = millis == transaction.leaderTime().toEpochMilli() ? now : null;
        millis = transaction.leaderTime().toEpochMilli();
        randomBlocks = (long) script << 40;
        changesBefore = db.connection.getDatabase().total_changes();
        clockReads = 0;
    }

    /** Returns how often the {@link #TIME_FUNCTIONS} have been asked for the present time in this command. */
    long clockReads() {
        return clockReads;
    }

    private String now() {
        if (now == null) {
            now = Instant.ofEpochMilli(millis).toString();
        }
        return now;
    }

    private void replaceClock(String name, List<@Nullable Object> args) throws SQLException {
        int first = name.equals("strftime") ? 1 : 0;
        boolean hasModifiers = !name.equals("timediff");
        if (args.size() == first) {
            args.add("now");
        }
        for (int i = first; i < args.size(); i++) {
            String word = args.get(i) instanceof String text && !text.isEmpty() && text.charAt(0) > '9'
                    ? text.split("\0", 2)[0].toLowerCase(Locale.ROOT)
                    : "";
            if (i > first && hasModifiers) {
                if (word.equals("localtime") || word.equals("utc")) {
                    throw SqlRules.refusal(
                            "The modifier '" + word + "'",
                            "it depends on the node's time zone. Store UTC, and convert it in a query");
                }
            } else if (word.equals("now") || word.equals("subsec") || word.equals("subsecond")) {
                clockReads++;
                onClockRead.accept(name);
                args.set(i, now());
                if (hasModifiers && !word.equals("now")) {
                    args.add("subsec");
                }
            }
        }
    }

    private @Nullable Object calculate(String query, List<@Nullable Object> args) throws SQLException {
        if (calculator == null) {
            calculator = Database.inMemory();
        }
        return calculator.calculate(query, args.toArray());
    }

    /** Every release must compute the same bytes, because it replays the log of earlier ones. */
    private byte[] randomBytes(long count) throws SQLException {
        if (count > RANDOM_BYTES_MAX) {
            throw SqlRules.refusal(
                    "randomblob(" + count + ")",
                    "it could exhaust every node's heap. Use at most " + RANDOM_BYTES_MAX + " bytes");
        }
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(1, count));
        while (bytes.hasRemaining()) {
            byte[] block = sha256.digest(ByteBuffer.allocate(3 * Long.BYTES)
                    .putLong(zxid)
                    .putLong(millis)
                    .putLong(randomBlocks++)
                    .array());
            bytes.put(block, 0, Math.min(block.length, bytes.remaining()));
        }
        return bytes.array();
    }

    private void define(String name, int arity, int flags, SqlFunctions.Body body) throws SQLException {
        Function.create(db.connection, name, new JavaFunction(db, false, body), arity, flags);
    }

    @Override
    public void close() throws SQLException {
        if (calculator != null) {
            calculator.close();
        }
    }
}
