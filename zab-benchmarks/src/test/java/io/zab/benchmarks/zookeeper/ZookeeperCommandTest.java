package io.zab.benchmarks.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ZookeeperCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @ParameterizedTest
    @CsvSource({"--nodes=0, Use at least 1", "--sessions=-1, Use at least 1", "--idle=0, Use 0.1 to", "--rows=x, --rows"
    })
    void rejectsAnInvalidOption(String option, String advice) {
        assertThat(run(option)).isEqualTo(2);
        assertThat(err.toString().lines().findFirst().orElseThrow()).contains(advice);
    }

    @Test
    @Tag("long")
    void measuresZabAndBothSettingsOfZooKeeper() {
        int status = run(
                "--systems=zab,zookeeper,zookeeper-tuned",
                "--rows=w16,mixed,watchers,idle",
                "--warmup=0.1",
                "--seconds=0.1",
                "--repetitions=1",
                "--watchers=10",
                "--sessions=10",
                "--idle=0.1",
                "--jvm-option=-Xms64m",
                "--jvm-option=-XX:TieredStopAtLevel=1",
                "--jvm-option=-XX:+UseSerialGC",
                // The system's temporary directory may be in memory, which the command rejects.
                "--dir=" + Path.of("target", "smoke-zookeeper"));

        assertThat(status).as(err.toString()).isZero();
        assertThat(out.toString().lines().filter(line -> line.matches("\\|[^|]+(\\| \\d[^|]*){3}\\|[^|]+\\|")))
                .hasSize(5);
        assertThat(ProcessHandle.current().children()).isEmpty();
    }

    private int run(String... options) {
        return new CommandLine(new ZookeeperCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(options);
    }
}
