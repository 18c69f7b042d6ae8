package io.zab.benchmarks.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.benchmarks.voter.Throughput;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ScaleCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void showsEachFigureInItsColumn() {
        Throughput single = new Throughput(500, 2, 9, 300, 0, null);
        Throughput loaded = new Throughput(9_000, 5, 40, 25, 1, null);
        Throughput stalled = new Throughput(9_500, 5, 45, 24, 2, null);
        List<LeaderKills.Kill> kills = Stream.of(70, 200, 50)
                .map(millis -> new LeaderKills.Kill(1, millis, 1, List.of()))
                .toList();

        assertThat(ScaleTable.markdown(List.of(
                        new ScaleRun.Result(0, single, loaded, 1, null, kills),
                        new ScaleRun.Result(5, single, loaded, 12, stalled, kills))))
                .contains("| 0 | 300 | 25 | 9,000 (40) | - | - | 70 (200) | 4 |")
                .contains("| 5 | 300 | 25 | 9,000 (40) | 9,500 (45) | 12 | 70 (200) | 6 |");
    }

    @ParameterizedTest
    @CsvSource({"--observers=129, Use 0 to 128", "--observers=-1, Use 0 to 128", "--kills=0, Use at least 1"})
    void rejectsAnOptionOutOfRange(String option, String advice) {
        assertThat(run(option)).isEqualTo(2);
        assertThat(err.toString()).contains(advice);
    }

    @Test
    @Tag("long")
    void measuresAClusterWithObservers() {
        int status = run(
                "--observers=2",
                "--kills=1",
                "--warmup=0.1",
                "--seconds=0.2",
                "--jvm-option=-Xms64m",
                "--jvm-option=-XX:TieredStopAtLevel=1",
                // The system's temporary directory may be in memory, which the command rejects.
                "--dir=" + Path.of("target", "smoke-scale"));

        assertThat(status).as(err.toString()).isZero();
        assertThat(out.toString()).containsPattern("\\| 2( \\| \\d[^|]*){7} \\|");
        assertThat(ProcessHandle.current().children()).isEmpty();
    }

    private int run(String... options) {
        return new CommandLine(new ScaleCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(options);
    }
}
