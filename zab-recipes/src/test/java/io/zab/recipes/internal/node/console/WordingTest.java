package io.zab.recipes.internal.node.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WordingTest {
    @ParameterizedTest
    @CsvSource({
        "every PT720H, every 30 days",
        "every PT24H, every day",
        "every PT1H30M, every 1 hour 30 minutes",
        "PT0.25S after each run, 250 milliseconds after each run",
        "0 0 * * * PT, 0 0 * * * PT",
        "PT5X, PT5X"
    })
    void durationsInSchedulesAreWorded(String description, String text) {
        assertThat(ScheduleText.of(description)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({
        "25, '1,000', true",
        "25, 1.5, true",
        "25, '', true",
        "25, ' -3 ', false",
        "0.5, 1, false",
        "0.5, '0,7', true",
        "true, ture, true",
        "true, FALSE, false",
        "fast, 3, false"
    })
    void replacingANumberOrBooleanWithSomethingElseWarns(String earlier, String next, boolean warns) {
        assertThat(Payload.warnAboutType(
                                earlier.getBytes(StandardCharsets.UTF_8), next.getBytes(StandardCharsets.UTF_8))
                        != null)
                .isEqualTo(warns);
    }
}
