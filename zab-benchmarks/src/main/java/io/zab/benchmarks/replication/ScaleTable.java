package io.zab.benchmarks.replication;

import static io.zab.benchmarks.support.Figures.median;
import static io.zab.benchmarks.support.Figures.number;

import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.voter.Throughput;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats the results of the {@code scale} command as a Markdown table. */
final class ScaleTable {
    private static final String HEADER = """
            Observers | Leader CPU per write, 1 in flight, &micro;s | The same, %1$d in flight | \
            Writes per second, %1$d in flight (p99.9, ms) | The same, one observer stalled | Catch-up, ms | \
            Failover, ms (maximum) | Errors""".formatted(ScaleRun.IN_FLIGHT);

    private ScaleTable() {}

    static String markdown(List<ScaleRun.Result> results) {
        MarkdownTable table = new MarkdownTable(0, HEADER);
        for (ScaleRun.Result result : results) {
            double slowest = result.kills().stream()
                    .mapToDouble(LeaderKills.Kill::millis)
                    .max()
                    .orElseThrow();
            table.add(
                    String.valueOf(result.observers()),
                    number(result.single().cpuMicros()),
                    number(result.loaded().cpuMicros()),
                    rate(result.loaded()),
                    rate(result.stalled()),
                    result.observers() == 0 ? "-" : number(result.catchUpMillis()),
                    number(median(result.kills(), LeaderKills.Kill::millis)) + " (" + number(slowest) + ")",
                    String.valueOf(errors(result)));
        }
        return table.toString();
    }

    private static String rate(@Nullable Throughput load) {
        return load == null ? "-" : number(load.perSecond()) + " (" + number(load.p999Millis()) + ")";
    }

    private static long errors(ScaleRun.Result result) {
        Throughput stalled = result.stalled();
        return result.single().errors()
                + result.loaded().errors()
                + (stalled == null ? 0 : stalled.errors())
                + result.kills().stream().mapToLong(LeaderKills.Kill::errors).sum();
    }
}
