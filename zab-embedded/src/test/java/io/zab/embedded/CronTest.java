package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.recipes.job.Schedule;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    private static Stream<Instant> after(Schedule schedule, Instant start) {
        return Stream.iterate(start, time -> schedule.next(time).orElseThrow()).skip(1);
    }

    private static List<String> inBerlin(String expression, String start, int count) {
        return after(Cron.of(expression, BERLIN), OffsetDateTime.parse(start).toInstant())
                .limit(count)
                .map(time -> time.atZone(BERLIN).toOffsetDateTime().toString().substring("2025-".length()))
                .toList();
    }

    /** The last two change their clocks at midnight and by half an hour. */
    @ParameterizedTest
    @ValueSource(strings = {"Europe/Berlin", "America/New_York", "America/Santiago", "Australia/Lord_Howe"})
    void dailyJobRunsOnceOnEveryDayOfAYear(String name) {
        ZoneId zone = ZoneId.of(name);
        LocalDate first = LocalDate.of(2023, 1, 1);
        for (String time : List.of("0 0", "45 1", "0 2", "15 2", "0 3", "30 23")) {
            Schedule daily = Cron.of(time + " * * *", zone);
            assertThat(after(daily, first.atStartOfDay(zone).toInstant().minusNanos(1))
                            .limit(365)
                            .map(instant -> LocalDate.ofInstant(instant, zone))
                            .toList())
                    .as(time)
                    .isEqualTo(first.datesUntil(first.plusYears(1)).toList());
        }
    }

    @Test
    void skippedTimesRunOnceAtTheChange() {
        assertThat(inBerlin("15,45 2 * * *", "2025-03-29T12:00+01:00", 2))
                .containsExactly("03-30T03:00+02:00", "03-31T02:15+02:00");
    }

    @Test
    void repeatedTimeRunsOnlyInTheFirstPassWhereverTheSearchStarts() {
        assertThat(inBerlin("30 2 * * *", "2025-10-25T12:00+02:00", 2))
                .containsExactly("10-26T02:30+02:00", "10-27T02:30+01:00");
        assertThat(inBerlin("30 2 * * *", "2025-10-26T02:00+01:00", 1)).containsExactly("10-27T02:30+01:00");
    }

    @Test
    void hourlyJobKeepsItsRhythmAcrossBothChanges() {
        assertThat(inBerlin("30 * * * *", "2025-03-30T01:00+01:00", 2))
                .containsExactly("03-30T01:30+01:00", "03-30T03:30+02:00");
        assertThat(inBerlin("@hourly", "2025-10-26T01:30+02:00", 3))
                .containsExactly("10-26T02:00+02:00", "10-26T02:00+01:00", "10-26T03:00+01:00");
    }

    /** The search starts on Sunday, 1 February 2026, at noon. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            */20 * * * * *    | 2026-02-01T12:00:20 | 2026-02-01T12:00:40
            */60 * * * *      | 2026-02-01T13:00    | 2026-02-01T14:00
            0 9 * * mon-fri   | 2026-02-02T09:00    | 2026-02-03T09:00
            0 9 * * SAT-SUN   | 2026-02-07T09:00    | 2026-02-08T09:00
            0 9 * * SUN-MON   | 2026-02-02T09:00    | 2026-02-08T09:00
            0 9 * * 0         | 2026-02-08T09:00    | 2026-02-15T09:00
            0 0 9 ? * 7       | 2026-02-08T09:00    | 2026-02-15T09:00
            0 0 3 * FRI       | 2026-02-03T00:00    | 2026-02-06T00:00
            0 0 0 3 * FRI     | 2026-04-03T00:00    | 2026-07-03T00:00
            0 0 * * */2       | 2026-02-03T00:00    | 2026-02-05T00:00
            0 0 0 * * */2     | 2026-02-02T00:00    | 2026-02-04T00:00
            0 0 0 5,L * *     | 2026-02-05T00:00    | 2026-02-28T00:00
            0 0 0 15W * *     | 2026-02-16T00:00    | 2026-03-16T00:00
            0 0 0 L-3 * *     | 2026-02-25T00:00    | 2026-03-28T00:00
            0 0 0 * * FRI#2   | 2026-02-13T00:00    | 2026-03-13T00:00
            0 0 1 DEC,JAN *   | 2026-12-01T00:00    | 2027-01-01T00:00
            0 0 29 2 *        | 2028-02-29T00:00    | 2032-02-29T00:00
            """)
    void expressionHasTheMeaningOfItsDialect(String expression, LocalDateTime first, LocalDateTime second) {
        assertThat(after(Cron.of(expression, ZoneOffset.UTC), Instant.parse("2026-02-01T12:00:00.500Z"))
                        .limit(2))
                .containsExactly(first.toInstant(ZoneOffset.UTC), second.toInstant(ZoneOffset.UTC));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "* * * *",
                "0 0 0 * * ? 2030",
                "60 * * * *",
                "*/0 * * * *",
                "0 0 30 2 *",
                "0 0 0 31W * *",
                "0 0 L, * *",
                "0 0 * * L",
                "0 0 1 DEC-JAN *",
                "0 0 * * FRI-MON",
                "0 22-2 * * *",
                "0 0 28-3 * *",
                "50-10 * * * *",
                "50-10 * * * * *",
                "@reboot",
                "a b c d e"
            })
    void invalidExpressionIsRejectedAndQuoted(String expression) {
        assertThatThrownBy(() -> Cron.of(expression, BERLIN))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"" + expression + "\" is invalid");
    }

    @Test
    void descriptionIgnoresSpacingAndCaseButNotTheZone() {
        assertThat(Cron.of(" 0  9 * * mon ", BERLIN).description()).isEqualTo("cron 0 9 * * MON Europe/Berlin");
    }
}
