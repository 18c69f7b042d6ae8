package io.zab.recipes.internal.node.console;

import java.time.Duration;
import java.util.regex.Pattern;

/** Words a schedule's duration for people. The description itself identifies a schedule, so it cannot change. */
public final class ScheduleText {
    private static final Pattern DURATION =
            Pattern.compile("\\bPT(?=\\d)(\\d{1,7}H)?(\\d\\d?M)?(\\d\\d?(\\.\\d{1,9})?S)?\\b");

    private ScheduleText() {}

    /** Turns "every PT720H" into "every 30 days". */
    public static String of(String description) {
        return DURATION.matcher(description)
                .replaceAll(found -> words(Duration.parse(found.group())))
                .replaceFirst("^every 1 (\\w+)$", "every $1");
    }

    private static String words(Duration time) {
        String words = part(time.toDays(), "day")
                + part(time.toHoursPart(), "hour")
                + part(time.toMinutesPart(), "minute")
                + part(time.toSecondsPart(), "second")
                + part(time.toMillisPart(), "millisecond");
        return words.isEmpty() ? "0 seconds" : words.strip();
    }

    private static String part(long count, String unit) {
        return count == 0 ? "" : count + " " + unit + (count == 1 ? " " : "s ");
    }
}
