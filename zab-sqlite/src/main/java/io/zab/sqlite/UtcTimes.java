package io.zab.sqlite;

import java.sql.Date;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.Locale;
import java.util.Set;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/** Reads dates and times in UTC, as SQLite's functions write them. The driver would use each node's own time zone. */
final class UtcTimes {
    static final Set<Class<?>> TYPES =
            Set.of(Date.class, Time.class, Timestamp.class, LocalDate.class, LocalTime.class, LocalDateTime.class);

    private static final double JULIAN_DAY_OF_1970 = 2_440_587.5;
    private static final double JULIAN_DAY_OF_10000 = 5_373_484.5;
    private static final long MILLIS_PER_DAY = 86_400_000;

    private UtcTimes() {}

    static @Nullable Object read(ResultSet rows, int column, Class<?> type) throws SQLException {
        Object stored = rows.getObject(column);
        if (stored == null || stored.equals("")) {
            return null;
        }
        LocalDateTime time = stored instanceof String text ? parse(text) : null;
        if (stored instanceof Double day) {
            time = ofJulianDay(day);
        } else if (time == null) {
            Calendar utc = new GregorianCalendar(TimeZone.getTimeZone("UTC"), Locale.ROOT);
            time = LocalDateTime.ofInstant(rows.getTimestamp(column, utc).toInstant(), ZoneOffset.UTC);
        }
        return convert(time, ZoneOffset.UTC, stored, type);
    }

    /** Reads a text in one of SQLite's forms as a time in the given zone. Returns null for any other text. */
    static @Nullable Object readText(String text, ZoneId zone, Class<?> type) throws SQLException {
        LocalDateTime time = parse(text);
        return time == null ? null : convert(time, zone, text, type);
    }

    private static Object convert(LocalDateTime time, ZoneId zone, Object stored, Class<?> type) throws SQLException {
        Instant instant = time.atZone(zone).toInstant();
        if (Math.abs(instant.getEpochSecond()) >= Long.MAX_VALUE / 1_000 && stored instanceof String) {
            throw outOfRange(stored);
        }
        return switch (type.getSimpleName()) {
            case "Date" -> new Date(instant.toEpochMilli());
            case "Time" -> new Time(instant.toEpochMilli());
            case "Timestamp" -> Timestamp.from(instant);
            case "LocalDate" -> time.toLocalDate();
            case "LocalTime" -> time.toLocalTime();
            default -> time;
        };
    }

    /** The driver ignores the given calendar for a Julian day. */
    private static LocalDateTime ofJulianDay(double day) throws SQLException {
        if (day < 0 || day >= JULIAN_DAY_OF_10000) {
            throw outOfRange(day);
        }
        long millis = Math.round((day - JULIAN_DAY_OF_1970) * MILLIS_PER_DAY);
        return LocalDateTime.ofInstant(Instant.ofEpochMilli(millis), ZoneOffset.UTC);
    }

    private static SQLException outOfRange(Object stored) {
        return new SQLException(stored + " is out of range for a date. Read it with getString");
    }

    private static @Nullable LocalDateTime parse(String text) {
        try {
            return LocalDateTime.parse(
                    !text.contains(":")
                            ? text + "T00:00"
                            : !text.contains("-") ? "1970-01-01T" + text : text.replace(' ', 'T'));
        } catch (DateTimeParseException _) {
            return null; // The driver accepts more forms, or reports the error.
        }
    }
}
