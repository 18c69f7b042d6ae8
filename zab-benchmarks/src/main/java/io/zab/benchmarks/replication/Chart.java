package io.zab.benchmarks.replication;

import static io.zab.benchmarks.support.Figures.number;

import io.zab.benchmarks.voter.Product;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Draws results as an SVG bar chart with two columns. Each group of bars has its own scale, which starts at zero. */
final class Chart {
    private static final int WIDTH = 890;
    private static final int MARGIN = 16;
    private static final int SYSTEM_RIGHT = 320;
    private static final int LEFT_BARS = 330;
    private static final int RIGHT_BARS = 625;
    private static final int BAR_LENGTH_MAX = 190;
    private static final int LINE = 17;
    private static final int GAP = 12;

    /** The chart paints its own background, so it stays legible if the page and the browser differ in their theme. */
    private static final String STYLE = """
            <style>
            text { font: 12px sans-serif; fill: #1f2328 }
            .heading { font-weight: bold }
            .end { text-anchor: end }
            .background { fill: #ffffff }
            line { stroke: #d1d9e0 }
            @media (prefers-color-scheme: dark) {
              text { fill: #e6edf3 }
              .background { fill: #0d1117 }
              line { stroke: #3d444d }
            }
            </style>
            """;

    private final StringBuilder shapes = new StringBuilder();
    private int top = MARGIN;

    private Chart() {}

    static String svg(List<Result> results) {
        Chart chart = new Chart();
        List<List<Summary>> rows = Summary.byRow(
                results.stream().filter(result -> result.failure() == null).toList());
        for (List<Summary> row : rows) {
            if (row.getFirst().isFailover()) {
                chart.headings("", "Median, ms (shorter is better)", "Maximum, ms (shorter is better)");
                chart.group(row, Summary::medianMillis);
            } else {
                if (row.equals(rows.getFirst())) {
                    chart.headings(
                            "Requests in flight", "Per second (longer is better)", "p99.9, ms (shorter is better)");
                }
                chart.group(row, Summary::perSecond);
            }
        }
        chart.text("", MARGIN, "Each group of bars has its own scale, which starts at zero.");
        if (rows.stream().flatMap(List::stream).anyMatch(Summary::isWeakerRead)) {
            chart.top += LINE;
            chart.text("", MARGIN, "* Not strictly linearizable: the leader answers without a quorum.");
        }
        int height = chart.top + LINE + MARGIN;
        return format(
                        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\""
                                + " viewBox=\"0 0 %1$d %2$d\" role=\"img\">",
                        WIDTH, height)
                + "<title>Throughput, latency and failover time of zab and its peers</title>\n"
                + STYLE
                + "<rect class=\"background\" width=\"100%\" height=\"100%\" rx=\"6\"/>\n"
                + chart.shapes
                + "</svg>\n";
    }

    private void headings(String rows, String left, String right) {
        text("heading", MARGIN, rows);
        text("heading", LEFT_BARS, left);
        text("heading", RIGHT_BARS, right);
        top += LINE + GAP;
    }

    private void group(List<Summary> row, ToDoubleFunction<Summary> leftFigure) {
        shapes.append(
                format("<line x1=\"%d\" x2=\"%d\" y1=\"%d\" y2=\"%3$d\"/>", MARGIN, WIDTH - MARGIN, top - GAP / 2));
        text("heading", MARGIN, row.getFirst().row().label());
        for (Summary summary : row) {
            text("end", SYSTEM_RIGHT, summary.system().label() + (summary.isWeakerRead() ? " *" : ""));
            bar(LEFT_BARS, summary, row, leftFigure);
            bar(RIGHT_BARS, summary, row, Summary::tailMillis);
            top += LINE;
        }
        top += GAP;
    }

    private void bar(int left, Summary summary, List<Summary> row, ToDoubleFunction<Summary> figure) {
        double value = figure.applyAsDouble(summary);
        double largest = row.stream().mapToDouble(figure).max().orElseThrow();
        long length = Math.max(1, Math.round(BAR_LENGTH_MAX * value / largest));
        shapes.append(format(
                "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/>",
                left, top + 2, length, LINE - 4, color(summary.system())));
        text("", left + length + 6, number(value));
    }

    /** Draws text that needs no escaping. All text comes from constants and numbers. */
    private void text(String style, long x, String content) {
        shapes.append(format("<text class=\"%s\" x=\"%d\" y=\"%d\">%s</text>", style, x, top + LINE - 4, content));
    }

    private static String color(Product system) {
        return switch (system) {
            case ZAB -> "#2f81f7";
            case ZAB_TLS -> "#79b8ff";
            case ZOOKEEPER, ZOOKEEPER_TUNED -> "#d98b1a";
            case JGROUPS, JGROUPS_NODELAY -> "#8b949e";
            case RATIS -> "#a371f7";
            case JRAFT -> "#3fb950";
        };
    }

    private static String format(String template, Object... values) {
        return String.format(Locale.ROOT, template, values) + "\n";
    }
}
