package io.zab.benchmarks.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.benchmarks.load.Sample;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ResultsTest {
    private final Results results = new Results(new PrintWriter(new StringWriter()));

    @Test
    void showsMediansWithRangesAndARatioAboveOneIfZabIsAhead() {
        results.add(Row.RESTART, Product.ZAB, Figure.cost("restart", 2));
        results.add(Row.RESTART, Product.ZOOKEEPER, Figure.cost("restart", 8));
        for (int rate : List.of(9_000, 2_000, 3_000)) {
            results.add(Row.W1, Product.ZAB, new Figure("writes", true, rate));
        }
        results.add(Row.W1, Product.ZOOKEEPER, new Figure("writes", true, 1_500));

        assertThat(results.markdown())
                .endsWith("| writes | 3,000 (2,000 to 9,000) | 1,500 | 2.00 |\n| restart | 2 | 8 | 4.00 |\n");
        assertThat(results.hasFailures()).isFalse();
    }

    @Test
    void comparesEachLineWithZooKeepersBetterSetting() {
        for (boolean higherIsBetter : List.of(true, false)) {
            String label = higherIsBetter ? "rate" : "pause";
            results.add(Row.W1, Product.ZAB, new Figure(label, higherIsBetter, 8));
            results.add(Row.W1, Product.ZOOKEEPER, new Figure(label, higherIsBetter, 2));
            results.add(Row.W1, Product.ZOOKEEPER_TUNED, new Figure(label, higherIsBetter, 4));
        }

        assertThat(results.markdown()).contains("| rate | 8 | 2 | 4 | 2.00 |", "| pause | 8 | 2 | 4 | 0.25 |");
    }

    @Test
    void showsNoRatioForZeroOrForOneSystem() {
        results.add(Row.IDLE, Product.ZAB, Figure.cost("log writes", 0));
        results.add(Row.IDLE, Product.ZOOKEEPER, Figure.cost("log writes", 3));
        results.add(Row.HEAP, Product.ZOOKEEPER, Figure.cost("heap", 5));

        assertThat(results.markdown()).contains("| log writes | 0 | 3 | - |", "| heap | - | 5 | - |");
    }

    @Test
    void listsFailuresBelowTheTable() {
        results.add(Row.RESTART, Product.ZAB, Figure.cost("restart", 2));
        results.attempt("row `lock`", Product.ZAB, () -> {
            throw new IllegalStateException("two holders");
        });

        assertThat(results.markdown()).contains("\n\n- zab failed in row `lock`", "two holders");
        assertThat(results.hasFailures()).isTrue();
    }

    @Test
    void reportsALoadWithoutACompletedOperationAsRateZero() throws Exception {
        assertThat(Figure.rate("stalled", () -> Sample.of(new Histogram(3), 1)).value())
                .isZero();
    }
}
