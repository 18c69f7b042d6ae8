package io.zab.benchmarks.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.voter.Product;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class VolumesCommandTest {
    @TempDir
    Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @ParameterizedTest
    @CsvSource({
        "--sync=0, --sync is 0.0. Use 0.01 to 200",
        "--round-trip=NaN, --round-trip is NaN",
        "--bandwidth=0, --bandwidth is 0",
        "--iops=-1, --iops is -1",
        "--rate=0, --rate is 0",
        "--systems=ratis, Choose from [zab",
        "--systems=jgroups --rows=snapshots, Add zab"
    })
    void rejectsBadOptionsWithAReason(String options, String reason) {
        assertThat(run(options)).isEqualTo(2);
        assertThat(err.toString()).contains(reason);
    }

    @Test
    void reportsMultiplesOfTheLimitAndComparesWithTheBestPeer() {
        VolumeReport report = new VolumeReport(Hardware.SLOW);
        report.add(
                VolumeRow.W4,
                Product.ZAB,
                new ModelledCluster.Turn(List.of(new Span(0, 7_000), new Span(0, 21_000)), 0.25));
        report.add(VolumeRow.W4, Product.JGROUPS, new ModelledCluster.Turn(List.of(new Span(0, 70_000)), 1));
        report.add(VolumeRow.W4, Product.JGROUPS_NODELAY, new ModelledCluster.Turn(List.of(new Span(0, 21_000)), 1));
        report.add(VolumeRow.DISTANT, Product.ZAB, new ModelledCluster.Turn(List.of(new Span(0, 64_000)), 1));

        assertThat(report.markdown())
                .contains("leader | zab | 7 | 2 | 3 | 0.25 | 1.5 |", "quorum | zab | 32 | 2 | 2 | 1 |  |");
    }

    @Test
    void writeThatBeganBeforeASnapshotCountsAsDuringIt() {
        VolumeReport report = new VolumeReport(Hardware.SLOW);
        report.addSnapshots(List.of(new Span(0, 2_000), new Span(0, 9_000)), List.of(new Span(5_000, 6_000)), 100);

        assertThat(report.markdown()).contains("100 MiB | 1 | 9 | 9 | 9 |", "| At other times | 1 | 2 | 2 | 2 |");
    }

    @Test
    void rejectsWritesForWhichOnlyOneVolumeWasCharged() {
        ControlFile.Charges all = new ControlFile.Charges(10, 10, 40_960, 4_096);
        ControlFile.Charges none = new ControlFile.Charges(0, 0, 0, 0);

        ModelledCluster.checkCharged(List.of(all, none, all), 10);
        assertThatThrownBy(() -> ModelledCluster.checkCharged(List.of(none, all, none), 10))
                .hasMessageContaining("no quorum of volumes was charged");
    }

    /** Either delay alone is half a limit, and far more than the processor's time. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "jgroups-nodelay", "zookeeper-tuned"})
    @Tag("long")
    @EnabledOnOs(OS.LINUX)
    void everySystemPaysARoundTripAndASyncForEachWrite(String system) {
        int status =
                run("--rows=w1,follower-w16,random,distant --sync=50 --round-trip=50 --rate=100 --systems=" + system);

        assertThat(status).as(err.toString()).isZero();
        assertThat(out.toString().lines().filter(line -> line.matches("\\| (1|Random).*")))
                .hasSize(4)
                .allMatch(line -> Double.parseDouble(line.split("\\|", -1)[4]) >= 0.9);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @Tag("long")
    @EnabledOnOs(OS.LINUX)
    void measuresWritesDuringARegularSnapshotOfEachVoter() {
        assertThat(run("--rows=snapshots --mib=20 --rate=4000"))
                .as(err.toString())
                .isZero();
        assertThat(out.toString())
                .containsPattern("During \\d snapshots of 20 MiB \\| [1-9]")
                .containsPattern("At other times \\| [1-9]");
    }

    private int run(String options) {
        String brief = " --preheat=0.4 --warmup=0.3 --seconds=1 --repetitions=1 --jvm-option=-XX:TieredStopAtLevel=1";
        return new CommandLine(new VolumesCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(Stream.concat(Stream.of((options + brief).split(" ")), Stream.of("--dir=" + directory))
                        .toArray(String[]::new));
    }
}
