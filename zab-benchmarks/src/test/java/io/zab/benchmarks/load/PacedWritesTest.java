package io.zab.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PacedWritesTest {
    @Test
    void onlySuccessesWithinTheLimitOfTheirDueTimeArePrompt() {
        PacedWrites writes = new PacedWrites(1_000_000);
        writes.record(0, true, 1_001_000); // before the period
        writes.record(1, true, 1_150_000);
        writes.record(2, true, 1_200_001);
        writes.record(3, false, 1_151_000);
        writes.record(5, true, 1_251_000); // after the period

        PacedWrites.Tally tally = writes.tally(new Span(1_050_000, 1_250_000));

        assertThat(tally).isEqualTo(new PacedWrites.Tally(4, 1, 1, 1));
        assertThat(tally.promptPercent()).isEqualTo(25);
    }

    @Test
    void outageRunsBetweenSuccessesInTheOrderOfTheirAnswers() {
        PacedWrites writes = new PacedWrites(1_000_000);
        writes.record(0, true, 1_010_000);
        writes.record(1, true, 1_900_000);
        writes.record(2, false, 1_400_000);
        writes.record(3, true, 1_800_000);

        assertThat(writes.longestOutage(new Span(1_000_000, 2_000_000))).isEqualTo(790_000);
    }

    @Test
    void outageThatNeverEndsLastsUntilTheEndOfThePeriod() {
        PacedWrites writes = new PacedWrites(1_000_000);
        writes.record(0, true, 1_010_000);
        writes.record(1, true, 9_000_000);

        assertThat(writes.longestOutage(new Span(1_000_000, 2_000_000))).isEqualTo(990_000);
        assertThat(writes.longestOutage(new Span(1_500_000, 2_000_000))).isEqualTo(500_000);
    }
}
