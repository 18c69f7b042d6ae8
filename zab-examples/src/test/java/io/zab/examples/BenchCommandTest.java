package io.zab.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.json.JsonReader;
import io.zab.server.program.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the comparisons of {@code bench}. */
@Tag("long")
@Timeout(180)
class BenchCommandTest {
    @TempDir
    Path directory;

    @Test
    void metricsComparisonReportsBothThroughputsAndTheirRatio() {
        Map<String, Object> result = bench("--metrics", "--warmup=2", "--seconds=3");

        assertThat(result).containsKeys("ops_s", "metrics_ops_s", "ratio");
        assertThat(((Number) result.get("proposals_counted")).longValue()).isPositive();
    }

    @Test
    void tlsComparisonReportsBothThroughputsAndLeavesNoFile() {
        Map<String, Object> result = bench("--tls", "--warmup=0", "--seconds=1");

        assertThat((Long) result.get("ops_s")).isPositive();
        assertThat((Long) result.get("tls_ops_s")).isPositive();
        assertThat(((Number) result.get("ratio")).doubleValue()).isPositive();
        assertThat(directory).isEmptyDirectory();
    }

    private Map<String, Object> bench(String mode, String warmup, String seconds) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));

        int status = Main.run(terminal, "bench", mode, warmup, seconds, "--json", "--dir=" + directory);

        assertThat(status).as(err.toString(UTF_8)).isZero();
        return JsonReader.parseObject(out.toString(UTF_8));
    }
}
