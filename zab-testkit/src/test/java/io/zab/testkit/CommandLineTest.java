package io.zab.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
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
}
