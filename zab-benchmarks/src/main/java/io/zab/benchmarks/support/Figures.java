package io.zab.benchmarks.support;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Summarizes and formats measured values. */
public final class Figures {
    private Figures() {}

    /** Returns the median of one figure of the samples, of which there must be at least one. */
    public static <T> double median(List<T> samples, ToDoubleFunction<T> figure) {
        double[] sorted = samples.stream().mapToDouble(figure).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /** Formats the median, and the range if there are several samples. */
    public static <T> String spread(List<T> samples, ToDoubleFunction<T> figure) {
        var range = samples.stream().mapToDouble(figure).summaryStatistics();
        return number(median(samples, figure))
                + (samples.size() == 1 ? "" : " (" + number(range.getMin()) + " to " + number(range.getMax()) + ")");
    }

    /** Rounds to three significant digits. */
    public static String number(double value) {
        BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(3)).stripTrailingZeros();
        return String.format(Locale.ROOT, "%,." + Math.max(0, rounded.scale()) + "f", rounded);
    }
}
