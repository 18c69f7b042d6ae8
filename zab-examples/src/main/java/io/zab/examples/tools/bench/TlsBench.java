package io.zab.examples.tools.bench;

import io.zab.examples.tools.machine.Folders;
import io.zab.server.json.Json;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Measures what TLS costs. A plaintext cluster and a TLS cluster take the load in short turns, so that both see the
 * same disk, compiled code and background load.
 */
public final class TlsBench {
    private static final long TURN_MILLIS = 500;

    private TlsBench() {}

    /**
     * The throughput of both clusters.
     *
     * @param plaintextPerSecond committed requests per second without TLS
     * @param tlsPerSecond committed requests per second with TLS
     * @param errors the number of failed requests, including those during warm-up
     */
    public record Result(double plaintextPerSecond, double tlsPerSecond, long errors) {
        private double ratio() {
            return tlsPerSecond / plaintextPerSecond;
        }

        /** Formats the result as readable text. */
        public String text() {
            return String.format(
                    Locale.ROOT,
                    "plaintext  %,.0f requests/s%nTLS        %,.0f requests/s%nratio      %.3f%nerrors     %d",
                    plaintextPerSecond,
                    tlsPerSecond,
                    ratio(),
                    errors);
        }

        /** Formats the result as one line of JSON. */
        public String json() {
            Map<String, @Nullable Object> json = Json.object("system", "zab", "mode", "tls");
            json.put("ops_s", Math.round(plaintextPerSecond));
            json.put("tls_ops_s", Math.round(tlsPerSecond));
            json.put("ratio", Double.isFinite(ratio()) ? Math.round(ratio() * 1000) / 1000.0 : Double.NaN);
            json.put("errors", errors);
            return Json.write(json);
        }
    }

    /** Runs the comparison. The parameters are those of {@link Bench#run}; each cluster gets half of the time. */
    public static Result run(Path directory, int outstanding, int payloadBytes, int warmupSeconds, int seconds)
            throws IOException, InterruptedException, TimeoutException {
        byte[] payload = new byte[payloadBytes];
        new Random(42).nextBytes(payload);
        Path own = Files.createTempDirectory(directory, "tls-");
        try {
            Path key = own.resolve("cluster.key");
            Tls.createSharedKey(key);
            NettyTransport secured =
                    NettyTransport.builder().tls(Tls.sharedKey(key)).build();
            try (BenchCluster withTls = BenchCluster.start(own.resolve("tls"), outstanding, payloadBytes, secured);
                    BenchCluster without = BenchCluster.start(own.resolve("plaintext"), outstanding, payloadBytes)) {
                Load plaintext = new Load(without, outstanding, payload);
                Load tls = new Load(withTls, outstanding, payload);
                for (int second = -warmupSeconds; second < seconds; second++) {
                    // Swapping the order cancels out a steady drift in throughput.
                    for (Load load : second % 2 == 0 ? List.of(plaintext, tls) : List.of(tls, plaintext)) {
                        load.takeTurn(second >= 0);
                    }
                }
                return new Result(plaintext.perSecond(), tls.perSecond(), plaintext.errors + tls.errors);
            }
        } finally {
            Folders.delete(own);
        }
    }

    /** The turns of one cluster. */
    private static final class Load {
        private final BenchCluster cluster;
        private final int outstanding;
        private final byte[] payload;
        private long requests;
        private long nanos;
        private long errors;

        Load(BenchCluster cluster, int outstanding, byte[] payload) {
            this.cluster = cluster;
            this.outstanding = outstanding;
            this.payload = payload;
        }

        /** A turn lasts until its last request has completed. */
        void takeTurn(boolean measured) throws InterruptedException {
            ClosedLoop loop = new ClosedLoop(cluster, outstanding, payload);
            loop.measure(true);
            long began = System.nanoTime();
            loop.start();
            try {
                Thread.sleep(TURN_MILLIS);
            } finally {
                loop.stop();
            }
            if (measured) {
                nanos += System.nanoTime() - began;
                requests += loop.committed();
            }
            errors += loop.errors();
        }

        double perSecond() {
            return requests * 1e9 / nanos;
        }
    }
}
