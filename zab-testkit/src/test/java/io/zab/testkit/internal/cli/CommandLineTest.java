package io.zab.testkit.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the options of {@link Simulate} and {@link Exhaust}. */
class CommandLineTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);

    @ParameterizedTest
    @ValueSource(strings = {"--help", "-h"})
    void helpPrintsTheOptionsAndSucceeds(String option) throws InterruptedException {
        assertThat(new Simulate(out).run(new String[] {"--seed=1", option})).isZero();
        assertThat(new Exhaust().run(new String[] {option}, out)).isZero();

        assertThat(bytes.toString(StandardCharsets.UTF_8))
                .startsWith("Usage: Simulate")
                .contains("Usage: Exhaust");
    }

    @ParameterizedTest
    @CsvSource({
        "--peers=8, from 1 to 7",
        "--peers=-1, from 1 to 7",
        "--threads=0, at least 1",
        "--seeds=5, FROM..TO",
        "--seeds=9..1, FROM..TO"
    })
    void simulateRejectsValuesOutOfRange(String option, String rule) throws InterruptedException {
        assertThat(new Simulate(out).run(new String[] {option})).isEqualTo(2);

        assertThat(bytes.toString(StandardCharsets.UTF_8).lines().findFirst().orElseThrow())
                .contains(option, rule);
    }

    @ParameterizedTest
    @CsvSource({
        "--membership --default-timeouts, --default-timeouts, --default-timeouts replaces --membership",
        "--bad-links --beyond-budget, --beyond-budget, --beyond-budget replaces --bad-links",
        "--membership --bad-links --on-disk, --bad-links --on-disk, --on-disk replaces --membership"
    })
    void simulateReportsAReplacedModeAndRunsWithoutIt(String given, String effective, String notice)
            throws InterruptedException {
        String expected = simulate(effective);

        assertThat(simulate(given))
                .startsWith(notice)
                .hasLineCount((int) expected.lines().count() + 1)
                .endsWith(expected);
    }

    @Test
    void simulateReportsThatOperatorErrorsReplaceALaterMode() throws InterruptedException {
        assertThat(simulate("--mishandled --on-disk")).startsWith("--mishandled replaces --on-disk");
    }

    @ParameterizedTest
    @CsvSource({
        "--bad-links --membership, spares=",
        "--membership --bad-links, spares=",
        "--on-disk --bad-links --on-disk, with databases"
    })
    void simulateCombinesBadLinksWithVoterChangesOrDatabases(String modes, String feature) throws InterruptedException {
        assertThat(simulate(modes)).contains("with bad links", feature).doesNotContain("replaces");
    }

    private String simulate(String modes) throws InterruptedException {
        bytes.reset();
        assertThat(new Simulate(out).run(("--seed=1 --until=100 " + modes).split(" ", -1)))
                .isZero();
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
