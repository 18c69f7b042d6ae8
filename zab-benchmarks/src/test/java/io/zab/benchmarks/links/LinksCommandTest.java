package io.zab.benchmarks.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.zab.benchmarks.voter.Product;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class LinksCommandTest {
    @TempDir
    Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @ParameterizedTest
    @CsvSource({
        "--systems=ratis, Choose from [zab",
        "--grace=-1, --grace is -1.0",
        "--repetitions=0, --repetitions is 0",
        "--parallel=0, --parallel is 0",
        "--rows=jitter, --rows"
    })
    void rejectsBadOptionsWithAReason(String options, String reason) {
        assertThat(run(options)).isEqualTo(2);
        assertThat(err.toString()).contains(reason);
    }

    @Test
    void showsTheMedianOutageOfTheCutFollowerAndItsKeptLocks() {
        LinksTable table = new LinksTable(Duration.ofSeconds(30));
        for (double outage : List.of(9.0, 1.2, 1.5)) {
            LinkTrial.Result result = new LinkTrial.Result(100, 100, List.of(), outage, outage < 3);
            table.add(LinkFault.CUT, Product.ZAB, result);
            table.add(LinkFault.CUT, Product.ZOOKEEPER, result);
            table.add(LinkFault.LOSS, Product.ZAB, result);
        }

        assertThat(table.markdown().lines().skip(3))
                .satisfiesExactly(
                        zab -> assertThat(zab).endsWith("| 1.5 (1.2 to 9) | 2 of 3 |"),
                        zooKeeper -> assertThat(zooKeeper).endsWith("| 1.5 (1.2 to 9) | - |"),
                        loss -> assertThat(loss).endsWith("| - | - |"));
    }

    /** The fault is too short for the leader to give way, so a healthy voter has no prompt write. */
    @ParameterizedTest
    @CsvSource({"zab, delay", "zookeeper, cut", "zookeeper, large-packets"})
    @Tag("long")
    void faultSlowsTheWritesOfEachSystem(String system, String row) throws Exception {
        String[] cells = measureBriefly("--repetitions=1 --systems=" + system + " --rows=" + row);

        assumeTrue(cells[5].contains("never"), "A stall of this machine has caused an election");
        assertThat(cells[3].strip()).as(out.toString()).isEqualTo("0");
    }

    @Test
    @Tag("long")
    void measuresTheOutageAndTheLockOfACutFollowerInParallelClusters() throws Exception {
        String[] cells = measureBriefly("--repetitions=2 --systems=zab-tls --rows=cut");

        double medianOutage = Double.parseDouble(cells[6].strip().split(" ", -1)[0]);
        assertThat(medianOutage).as(out.toString()).isBetween(0.3, 3.5);
        assertThat(cells[7].strip()).matches("[012] of 2");
    }

    /** Returns the cells of the table's last row. */
    private String[] measureBriefly(String options) throws Exception {
        Optional<String> missing = Network.missing();
        assumeTrue(missing.isEmpty(), missing::get);

        int status = run("--warmup=6 --grace=1.5 --seconds=2 " + options);

        assertThat(status).as(err.toString()).isZero();
        assertThat(directory).isEmptyDirectory();
        return out.toString().lines().reduce((_, last) -> last).orElseThrow().split("\\|", -1);
    }

    private int run(String options) {
        return new CommandLine(new LinksCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(Stream.concat(
                                Stream.of(options.split(" ")),
                                Stream.of("--dir=" + directory, "--jvm-option=-XX:TieredStopAtLevel=1"))
                        .toArray(String[]::new));
    }
}
