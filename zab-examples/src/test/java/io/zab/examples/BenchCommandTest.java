package io.zab.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.json.JsonReader;
import io.zab.server.program.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code bench}. */
@Tag("long")
@Timeout(180)
class BenchCommandTest {
    @TempDir
    Path directory;

    @Test
    void reportsThroughputAndLeavesNoFile() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));

        int status = Main.run(terminal, "bench", "--warmup=1", "--seconds=2", "--json", "--dir=" + directory);

        assertThat(status).as(err.toString(UTF_8)).isZero();
        Map<String, Object> result = JsonReader.parseObject(out.toString(UTF_8));
        assertThat(((Number) result.get("ops_s")).doubleValue()).isPositive();
        assertThat(directory).isEmptyDirectory();
    }
}
