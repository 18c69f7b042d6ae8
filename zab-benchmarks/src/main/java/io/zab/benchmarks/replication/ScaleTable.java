package io.zab.benchmarks.replication;

import static io.zab.benchmarks.support.Figures.median;
import static io.zab.benchmarks.support.Figures.number;

import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.voter.Throughput;
import io.zab.benchmarks.voter.WriteCost;
import java.util.Collections;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Formats the results of the {@code scale} command as two Markdown tables. An empty table is left out. */
final class ScaleTable {
    private static final String NONE = "-";
    private static final String THROUGHPUT_HEADER = """
            System | Observers | Leader CPU per write, 1 in flight, &micro;s | The same, %1$d in flight | \
            Writes per second, %1$d in flight (p99.9, ms) | The same, one observer stalled | Catch-up, ms | \
            Sustained writes per second | Failover, ms (maximum) | Errors""".formatted(ScaleRun.IN_FLIGHT);
    private static final String COST_HEADER = """
            System | Observers | Lone write, ms (p99) | Leader CPU, &micro;s | Messages per observer | \
            Random write, %d per second, ms (p99) | Leader CPU, &micro;s | Catch-up, ms | \
            Idle leader CPU, ms per second | Failover, ms (maximum)""".formatted(ScaleRun.RANDOM_PER_SECOND);

    private ScaleTable() {}

    static String markdown(List<ScaleRun.Result> results) {
        MarkdownTable throughput = new MarkdownTable(1, THROUGHPUT_HEADER);
        MarkdownTable cost = new MarkdownTable(1, COST_HEADER);
        for (ScaleRun.Result result : results) {
            String subject = result.subject.system().label() + " | " + result.subject.observers();
            if (!result.loaded.isEmpty()) {
                throughput.add(
                        subject,
                        figure(result.single, Throughput::cpuMicros),
                        figure(result.loaded, Throughput::cpuMicros),
                        figures(result.loaded, Throughput::perSecond, Throughput::p999Millis),
                        figures(result.stalled, Throughput::perSecond, Throughput::p999Millis),
                        catchUp(result, result.loadedCatchUpMillis),
                        figure(result.sustainedPerSecond, Double::doubleValue),
                        failover(result.kills),
                        String.valueOf(errors(result)));
            }
            if (result.loaded.isEmpty()
                    || !result.lone.isEmpty()
                    || !result.random.isEmpty()
                    || !result.idleCpuMillisPerSecond.isEmpty()) {
                cost.add(
                        subject,
                        figures(result.lone, WriteCost::meanMillis, WriteCost::p99Millis),
                        figure(result.lone, WriteCost::cpuMicros),
                        figure(result.messagesPerLoneWrite, Double::doubleValue),
                        figures(result.random, WriteCost::meanMillis, WriteCost::p99Millis),
                        figure(result.random, WriteCost::cpuMicros),
                        catchUp(result, result.timedCatchUpMillis),
                        figure(result.idleCpuMillisPerSecond, Double::doubleValue),
                        failover(result.kills));
            }
        }
        return throughput.toString() + cost;
    }

    private static <T> String figure(List<T> samples, ToDoubleFunction<T> figure) {
        return samples.isEmpty() ? NONE : number(median(samples, figure));
    }

    private static <T> String figures(List<T> samples, ToDoubleFunction<T> main, ToDoubleFunction<T> tail) {
        return samples.isEmpty() ? NONE : figure(samples, main) + " (" + figure(samples, tail) + ")";
    }

    private static String catchUp(ScaleRun.Result result, List<Double> millis) {
        return result.subject.observers() == 0 || millis.isEmpty() ? NONE : number(Collections.max(millis));
    }

    private static String failover(List<LeaderKills.Kill> kills) {
        List<Double> millis = kills.stream().map(LeaderKills.Kill::millis).toList();
        return millis.isEmpty()
                ? NONE
                : figure(millis, Double::doubleValue) + " (" + number(Collections.max(millis)) + ")";
    }

    private static long errors(ScaleRun.Result result) {
        return Stream.of(result.single, result.loaded, result.stalled)
                        .flatMap(List::stream)
                        .mapToLong(Throughput::errors)
                        .sum()
                + result.kills.stream().mapToLong(LeaderKills.Kill::errors).sum();
    }
}
