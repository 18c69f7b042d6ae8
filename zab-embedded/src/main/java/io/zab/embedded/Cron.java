package io.zab.embedded;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.zab.recipes.job.Schedule;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A schedule from a cron expression and a time zone. Immutable.
 *
 * <pre>{@code
 * zab.job("report", Cron.of("30 2 * * *", ZoneId.of("Europe/Berlin"))).run(run -> report(run.scheduledTime()));
 * }</pre>
 *
 * <p>When the zone's clocks change, a skipped time runs at the moment of the change, and a repeated time runs only the
 * first time. A daily job therefore runs once on both days. An expression that matches every hour keeps its rhythm
 * instead: it runs in both passes of a repeated hour, and does not make up for a skipped one.
 *
 * <p>A range that wraps around and the days {@code 28W} to {@code 31W} are invalid.
 */
public final class Cron implements Schedule {
    private static final CronParser PARSER =
            new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.SPRING53));
    private static final int HOUR = 2;
    private static final int DAY = 3;
    private static final int MONTH = 4;
    private static final int WEEKDAY = 5;
    private static final List<String> MONTHS = List.of("JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC".split(" "));
    private static final List<String> WEEKDAYS = List.of("MON TUE WED THU FRI SAT SUN".split(" "));
    private static final Pattern RANGE = Pattern.compile("(\\w+)-(\\w+)");
    private static final LocalDateTime REFERENCE = LocalDateTime.of(2000, 1, 1, 0, 0);
    private static final Map<String, String> MACROS = Map.of(
            "@YEARLY", "0 0 0 1 1 *",
            "@ANNUALLY", "0 0 0 1 1 *",
            "@MONTHLY", "0 0 0 1 * *",
            "@WEEKLY", "0 0 0 * * 0",
            "@DAILY", "0 0 0 * * *",
            "@MIDNIGHT", "0 0 0 * * *",
            "@HOURLY", "0 0 * * * *");

    private final String text;
    private final ZoneId zone;
    /** A local time matches if any of these does. */
    private final List<ExecutionTime> alternatives = new ArrayList<>();

    private final boolean everyHour;

    private Cron(String text, ZoneId zone) {
        this.text = text;
        this.zone = zone;
        List<String> fields =
                new ArrayList<>(List.of(MACROS.getOrDefault(text, text).split(" ")));
        boolean crontab = fields.size() == 5;
        if (crontab) {
            fields.add(0, "0");
        } else if (fields.size() != 6) {
            throw new IllegalArgumentException("it has neither five nor six fields");
        }
        boolean eitherDay = crontab && isRestricted(fields.get(DAY)) && isRestricted(fields.get(WEEKDAY));
        requireAscending(fields.get(DAY).replace("L-", ""), List.of());
        requireAscending(fields.get(MONTH), MONTHS);
        requireAscending(fields.get(WEEKDAY), WEEKDAYS);
        normalize(fields, crontab);
        if (eitherDay) {
            addAlternatives(with(fields, DAY, "*"));
            addAlternatives(with(fields, WEEKDAY, "*"));
        } else {
            addAlternatives(fields);
        }
        ExecutionTime hours = parse(List.of("0", "0", fields.get(HOUR), "*", "*", "*"));
        everyHour = IntStream.range(0, 24)
                .allMatch(hour -> hours.isMatch(REFERENCE.withHour(hour).atZone(ZoneOffset.UTC)));
        if (nextLocal(REFERENCE).isEmpty()) {
            throw new IllegalArgumentException("no date matches it");
        }
    }

    /**
     * Parses an expression.
     *
     * @param expression the five fields of a crontab (minute, hour, day of month, month, day of week), Spring's six,
     *     which start with the second, or a macro such as {@code @daily}. If both day fields are restricted, five
     *     fields match either of them and six match only both, as in those two systems
     * @param zone the zone of the expression's times
     * @throws IllegalArgumentException if the expression is invalid or matches no date
     */
    public static Schedule of(String expression, ZoneId zone) {
        Objects.requireNonNull(zone, "zone");
        String text = expression.strip().replaceAll("\\s+", " ").toUpperCase(Locale.ROOT);
        try {
            return new Cron(text, zone);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "The cron expression \"" + expression + "\" is invalid: " + e.getMessage() + ". Use five fields,"
                            + " such as \"30 2 * * MON-FRI\", or six that start with the second",
                    e);
        }
    }

    /** The library accepts a range such as DEC-JAN, but misses part of it. Sunday may also start a week. */
    private static void requireAscending(String field, List<String> names) {
        for (Matcher range = RANGE.matcher(field); range.find(); ) {
            int first = number(range.group(1), names);
            boolean sunday = first == 7 && names.equals(WEEKDAYS);
            if (!sunday && first > number(range.group(2), names)) {
                throw new IllegalArgumentException("the range " + range.group() + " ends before it starts");
            }
        }
    }

    private static int number(String value, List<String> names) {
        return names.contains(value) ? names.indexOf(value) + 1 : Integer.parseInt(value);
    }

    /** Rewrites the forms that the library rejects, or reads differently from a crontab or Spring. */
    private static void normalize(List<String> fields, boolean crontab) {
        for (int index = 0; index <= HOUR; index++) {
            if (fields.get(index).matches(index == HOUR ? "[*0]/24" : "[*0]/60")) {
                fields.set(index, "0");
            }
        }
        for (int index : new int[] {DAY, WEEKDAY}) {
            if (fields.get(index).equals("?")) {
                fields.set(index, "*");
            }
        }
        // A crontab's week starts on Sunday, and Spring's on Monday.
        String weekdays = fields.get(WEEKDAY)
                .replace("*/", crontab ? "0-6/" : "1-7/")
                .replaceAll("(?<![^,])(?:SUN|7)/(\\d+)", crontab ? "0-6/$1" : "0")
                .replaceAll("(?<![^,])(?:SUN|7)-(\\w+)/", "0-$1/");
        if (List.of(weekdays.split(",")).contains("L")) {
            throw new IllegalArgumentException("its day of the week is \"L\" without a day, as in FRIL");
        }
        fields.set(WEEKDAY, weekdays);
    }

    /** The library ignores "L" and "W" in a list of days, so each day becomes an expression of its own. */
    private void addAlternatives(List<String> fields) {
        for (String day : split(fields.get(DAY))) {
            // At the end of a month, the library throws or chooses a Sunday.
            if (day.matches("(2[89]|3[01])W")) {
                throw new IllegalArgumentException(day + " is not supported, but LW is the last weekday of a month");
            }
            for (String weekday : split(fields.get(WEEKDAY))) {
                alternatives.add(parse(with(with(fields, DAY, day), WEEKDAY, weekday)));
            }
        }
    }

    private static List<String> split(String days) {
        if (days.matches("(.*,)?(,.*)?")) {
            throw new IllegalArgumentException("a list of days has an empty entry");
        }
        return days.matches(".*[LW#].*") ? List.of(days.split(",")) : List.of(days);
    }

    private static boolean isRestricted(String field) {
        return !field.startsWith("*") && !field.equals("?");
    }

    private static List<String> with(List<String> fields, int index, String field) {
        List<String> copy = new ArrayList<>(fields);
        copy.set(index, field);
        return copy;
    }

    private static ExecutionTime parse(List<String> fields) {
        return ExecutionTime.forCron(PARSER.parse(String.join(" ", fields)).validate());
    }

    @Override
    public Optional<Instant> next(Instant after) {
        Instant second = after.truncatedTo(ChronoUnit.SECONDS);
        return everyHour ? nextInRealTime(second) : nextOncePerLocalTime(second);
    }

    private Optional<Instant> nextOncePerLocalTime(Instant after) {
        ZoneRules rules = zone.getRules();
        LocalDateTime local = LocalDateTime.ofInstant(after, zone);
        ZoneOffsetTransition overlap = rules.getTransition(local);
        if (overlap != null && !after.isBefore(overlap.getInstant())) {
            local = overlap.getDateTimeBefore().minusSeconds(1);
        }
        return nextLocal(local).map(match -> {
            ZoneOffsetTransition change = rules.getTransition(match);
            return change != null && change.isGap()
                    ? change.getInstant()
                    : match.atZone(zone).toInstant();
        });
    }

    /** Searches each period with a constant offset in turn. */
    private Optional<Instant> nextInRealTime(Instant after) {
        ZoneRules rules = zone.getRules();
        Instant start = after.plusSeconds(1);
        while (true) {
            ZoneOffset offset = rules.getOffset(start);
            Optional<Instant> match = nextLocal(LocalDateTime.ofInstant(start.minusSeconds(1), offset))
                    .map(local -> local.toInstant(offset));
            ZoneOffsetTransition change = rules.nextTransition(start);
            if (match.isEmpty() || change == null || match.get().isBefore(change.getInstant())) {
                return match;
            }
            start = change.getInstant();
        }
    }

    /** The library only ever sees UTC, because it drops an occurrence whose local time a clock change skips. */
    private Optional<LocalDateTime> nextLocal(LocalDateTime after) {
        return alternatives.stream()
                .flatMap(times -> times.nextExecution(after.atZone(ZoneOffset.UTC)).stream())
                .map(ZonedDateTime::toLocalDateTime)
                .min(Comparator.naturalOrder());
    }

    @Override
    public String description() {
        return "cron " + text + " " + zone.getId();
    }

    @Override
    public String toString() {
        return description();
    }
}
