package io.zab.benchmarks.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.benchmarks.voter.Product;
import io.zab.benchmarks.voter.Throughput;
import io.zab.benchmarks.voter.WriteCost;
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
    void showsEachThroughputFigureInItsColumn() {
        ScaleRun.Result alone = throughput(0);
        ScaleRun.Result observed = throughput(5);
        observed.stalled.add(new Throughput(9_500, 5, 45, 24, 2, null));
        observed.sustainedPerSecond.add(8_900.0);

        assertThat(ScaleTable.markdown(List.of(alone, observed)))
                .contains("| zab | 0 | 300 | 25 | 9,000 (40) | - | - | - | 70 (200) | 4 |")
                .contains("| zab | 5 | 300 | 25 | 9,000 (40) | 9,500 (45) | 12 | 8,900 | 70 (200) | 6 |")
                .doesNotContain("Lone write");
    }

    @Test
    void showsTheMedianOfEachCostInItsColumn() {
        ScaleRun.Result result = new ScaleRun.Result(new ScaleRun.Subject(Product.ZOOKEEPER, 10));
        result.lone.addAll(
                List.of(new WriteCost(9, 4, 100, 1), new WriteCost(2, 30, 500, 1), new WriteCost(1, 5, 600, 1)));
        result.random.add(new WriteCost(3, 7, 800, 1));
        result.messagesPerLoneWrite.add(1.1);
        result.timedCatchUpMillis.addAll(List.of(11.0, 6.0));
        result.idleCpuMillisPerSecond.add(1.5);

        assertThat(ScaleTable.markdown(List.of(result)))
                .contains("| ZooKeeper | 10 | 2 (5) | 500 | 1.1 | 3 (7) | 800 | 11 | 1.5 | - |")
                .doesNotContain("in flight");
    }

    @ParameterizedTest
    @CsvSource({
        "--observers=129, Use 0 to 128",
        "--observers=-1, Use 0 to 128",
        "--kills=0, Use at least 1",
        "--systems=ratis, Choose from [zab"
    })
    void rejectsAnOptionOutOfRange(String option, String advice) {
        assertThat(run(option)).isEqualTo(2);
        assertThat(err.toString()).contains(advice);
    }

    @Test
    @Tag("long")
    void measuresEachSystemWithObservers() {
        int status = runBriefly("--observers=2", "--kills=1", "--warmup=0.1", "--seconds=0.1");

        assertThat(status).as(err.toString()).isZero();
        for (String system : List.of("zab", "ZooKeeper, tuned")) {
            assertThat(out.toString().lines().filter(line -> line.startsWith("| " + system + " | 2 |")))
                    .hasSize(2)
                    .allMatch(line -> line.matches("\\| " + system + "( \\| \\d[^|]*){8,9} \\|"));
            assertThat(messagesPerLoneWrite(system)).as(out.toString()).isGreaterThanOrEqualTo(0.9);
        }
        assertThat(ProcessHandle.current().children()).isEmpty();
    }

    @Test
    @Tag("long")
    void reportsMoreObserversThanTheLeaderAdmitsBeforeAnyLoad() {
        int status = runBriefly("--observers=6", "--systems=zab", "--jvm-option=-Xmx128m");

        assertThat(status).isOne();
        assertThat(err.toString())
                .contains("The leader does not admit 6 observers", "has no memory for another")
                .doesNotContain("warm-up", "Waited");
        assertThat(ProcessHandle.current().children()).isEmpty();
    }

    private double messagesPerLoneWrite(String system) {
        String costRow = out.toString()
                .lines()
                .filter(line -> line.startsWith("| " + system + " | 2 |"))
                .toList()
                .get(1);
        return Double.parseDouble(costRow.split("\\|", -1)[5]);
    }

    private static ScaleRun.Result throughput(int observers) {
        ScaleRun.Result result = new ScaleRun.Result(new ScaleRun.Subject(Product.ZAB, observers));
        result.single.add(new Throughput(500, 2, 9, 300, 0, null));
        result.loaded.add(new Throughput(9_000, 5, 40, 25, 1, null));
        result.loadedCatchUpMillis.addAll(List.of(3.0, 12.0));
        Stream.of(70, 200, 50).forEach(millis -> result.kills.add(new LeaderKills.Kill(1, millis, 1, List.of())));
        return result;
    }

    private int runBriefly(String... options) {
        Stream<String> common = Stream.of(
                "--jvm-option=-Xms64m",
                // The system's temporary directory may be in memory, which the command rejects.
                "--dir=" + Path.of("target", "smoke-scale"));
        return run(Stream.concat(common, Stream.of(options)).toArray(String[]::new));
    }

    private int run(String... options) {
        return new CommandLine(new ScaleCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(options);
    }
}
