package io.zab.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.benchmarks.load.Sample;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportTest {
    private final Report report = new Report();

    @Test
    void comparesMedianRates() {
        report.add(
                Row.CONTENDED.comparisons().get(0),
                List.of(new Sample(9_000, 1e6, 4e6), new Sample(2_000, 3e6, 5e6), new Sample(2_500, 2e6, 9e6)),
                List.of(new Sample(1_000, 7e6, 8e6), new Sample(1_000, 7e6, 8e6), new Sample(500, 7e6, 8e6)));

        assertThat(report.markdown())
                .contains("| 2,500 (2,000 to 9,000) | 2 | 5 | 1,000 (500 to 1,000) | 7 | 8 | 2.50 (2.00 to 9.00) |\n");
    }

    @Test
    void showsTheMedianAndSlowestKillWithoutARate() {
        report.add(
                Row.KILL.comparisons().get(0),
                List.of(Sample.once(100_000_000), Sample.once(400_000_000), Sample.once(200_000_000)),
                List.of(Sample.once(4_000_000_000L), Sample.once(4_000_000_000L), Sample.once(4_000_000_000L)));

        assertThat(report.markdown()).contains("| - | 200 | 400 | - | 4,000 | 4,000 | 20.00 (10.00 to 40.00) |\n");
    }
}
