package io.zab.examples.tools.bench;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.zab.micrometer.ZabMetrics;
import io.zab.server.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeoutException;

/**
 * Measures what metrics cost. One cluster stays under load while its nodes are bound to a Prometheus registry and
 * unbound in short turns, so that both modes see the same disk, compiled code and background load.
 */
public final class MetricsBench {
    private static final long TURN_MILLIS = 250;

    /** The order of each second's turns. It cancels out a steady drift in throughput. */
    private static final List<Boolean> TURNS = List.of(false, true, true, false);

    /** The throughput of both modes. */
    public static final class Result {
        private final Mode off = new Mode();
        private final Mode on = new Mode();
        private long counted;
        private long errors;

        private Result() {}

        /** Returns the number of failed requests. */
        public long errors() {
            return errors;
        }

        private double ratio() {
            return on.perSecond() / off.perSecond();
        }

        /** Formats the result as readable text. */
        public String text() {
            return String.format(
                    Locale.ROOT,
                    "without metrics  %,.0f requests/s%nwith metrics     %,.0f requests/s%nratio            %.3f%n"
                            + "errors           %d",
                    off.perSecond(),
                    on.perSecond(),
                    ratio(),
                    errors);
        }

        /** Formats the result as one line of JSON. */
        public String json() {
            return Json.write(Json.object(
                    "system",
                    "zab",
                    "mode",
                    "metrics",
                    "ops_s",
                    Math.round(off.perSecond()),
                    "metrics_ops_s",
                    Math.round(on.perSecond()),
                    "ratio",
                    Double.isFinite(ratio()) ? Math.round(ratio() * 1000) / 1000.0 : Double.NaN,
                    "proposals_counted",
                    counted,
                    "errors",
                    errors));
        }
    }

    private static final class Mode {
        long requests;
        long nanos;

        double perSecond() {
            return requests * 1e9 / nanos;
        }
    }

    private final BenchCluster cluster;
    private final ClosedLoop loop;
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    private MetricsBench(BenchCluster cluster, ClosedLoop loop) {
        this.cluster = cluster;
        this.loop = loop;
    }

    /** Runs the comparison. The parameters are those of {@link Bench#run}; each mode gets half of the time. */
    public static Result run(Path directory, int outstanding, int payloadBytes, int warmupSeconds, int seconds)
            throws IOException, InterruptedException, TimeoutException {
        byte[] payload = new byte[payloadBytes];
        new Random(42).nextBytes(payload);
        try (BenchCluster cluster = BenchCluster.start(directory, outstanding, payloadBytes)) {
            ClosedLoop loop = new ClosedLoop(cluster, outstanding, payload);
            MetricsBench bench = new MetricsBench(cluster, loop);
            loop.measure(true);
            loop.start();
            Result result;
            try {
                var unused = bench.alternate(warmupSeconds);
                result = bench.alternate(seconds);
            } finally {
                loop.stop();
                bench.registry.close();
            }
            result.errors = loop.errors();
            return result;
        }
    }

    private Result alternate(int seconds) throws InterruptedException {
        Result result = new Result();
        for (int second = 0; second < seconds; second++) {
            for (boolean metrics : TURNS) {
                if (metrics) {
                    result.counted += measureWithMetrics(result.on);
                } else {
                    measure(result.off);
                }
            }
        }
        return result;
    }

    /** Returns the number of proposals that the metrics counted. */
    private long measureWithMetrics(Mode mode) throws InterruptedException {
        List<ZabMetrics> binders = cluster.nodes().stream().map(ZabMetrics::new).toList();
        try {
            binders.forEach(binder -> binder.bindTo(registry));
            measure(mode);
            return registry.get("zab.proposals").functionCounters().stream()
                    .mapToLong(counter -> (long) counter.count())
                    .sum();
        } finally {
            binders.forEach(ZabMetrics::close);
        }
    }

    private void measure(Mode mode) throws InterruptedException {
        long requests = loop.committed();
        long began = System.nanoTime();
        Thread.sleep(TURN_MILLIS);
        mode.requests += loop.committed() - requests;
        mode.nanos += System.nanoTime() - began;
    }
}
