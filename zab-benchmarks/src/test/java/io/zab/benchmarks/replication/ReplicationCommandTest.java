package io.zab.benchmarks.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.benchmarks.support.Runner.Turn;
import io.zab.benchmarks.voter.Product;
import io.zab.benchmarks.voter.Throughput;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ReplicationCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    Path directory;

    @Test
    void mergesFilesAndComparesMediansWithTheFasterPeer() throws Exception {
        Path first = file("a", load(Product.ZAB, 900), load(Product.ZAB, 100), load(Product.ZOOKEEPER, 50));
        Path second = file("b", load(Product.JGROUPS, 200), load(Product.ZAB, 300));

        assertThat(run("--from", first + "," + second)).isZero();

        assertThat(out.toString())
                .contains("| 16 x 1 KiB | zab | 300 (100 to 900) | 2 | 30 | 40 | 3 | 3 | **1.50** |")
                .contains("|  | JGroups-raft | 200 | 2 | 30 | 40 | 1 | 1 |  |");
        assertThat(chartText())
                .containsSubsequence("16 x 1 KiB", "zab", "300", "ZooKeeper", "50", "JGroups-raft", "200");
    }

    @Test
    void shorterFailoverGivesARatioAboveOne() throws Exception {
        Path file = file(
                "a",
                kill(Product.ZAB, 40),
                kill(Product.ZAB, 50),
                kill(Product.ZAB, 90),
                kill(Product.ZOOKEEPER, 500),
                kill(Product.JGROUPS, 1_000));

        assertThat(run("--from", file.toString())).isZero();

        assertThat(out.toString()).contains("| zab | - | 50 | 90 | - | 3 | 0 | **10.00** |");
    }

    @Test
    void givesEachRateAsAShareOfTheDisksLimit() throws Exception {
        Path file = file(
                "a",
                load(Workload.W16, Product.ZAB, 400, 900.0),
                load(Workload.W16, Product.ZAB, 600, 1_100.0),
                load(Workload.W16, Product.JGROUPS, 250, 1_000.0));

        assertThat(run("--from", file.toString())).isZero();

        assertThat(out.toString()).contains("| **2.00** | 50% of 1,000 |", "|  | 25% of 1,000 |");
    }

    @Test
    void comparesOnlyLocalReadsWithThePeers() throws Exception {
        Path file = file(
                "a",
                load(Workload.READS, Product.ZAB, 300, null),
                load(Workload.READS, Product.JGROUPS, 100, null),
                load(Workload.LINEARIZABLE_READS, Product.ZAB, 200, null));

        assertThat(run("--from", file.toString())).isZero();

        assertThat(out.toString())
                .contains("| 256 local reads | zab | 300 | 2 | 30 | 40 | 1 | 1 | **3.00** |  |")
                .contains("| 256 linearizable reads | zab | 200 | 2 | 30 | 40 | 1 | 1 |  |  |");
        assertThat(chartText())
                .containsSubsequence("256 local reads", "300", "JGroups-raft", "100", "256 linearizable reads", "200");
    }

    @Test
    void listsTheReadsOfAnOlderFileAsLinearizableWithoutARatio() throws Exception {
        String line = """
                {"row":"READS","system":"%s","setup":"setup","leaderChanged":false,"throughput":\
                {"perSecond":100,"p50Millis":2,"p999Millis":30,"cpuMicros":40,"errors":0}}
                """;
        Path file =
                Files.writeString(directory.resolve("a"), line.replace("%s", "ZAB") + line.replace("%s", "JGROUPS"));

        assertThat(run("--from", file.toString())).isZero();

        assertThat(out.toString())
                .contains("| 256 linearizable reads | zab | 100 |", "| JGroups-raft (not strictly linearizable) |")
                .doesNotContain("**");
    }

    @Test
    void rejectsLinearizableReadsWithoutZab() {
        assertThat(run("--rows=linearizable-reads", "--systems=zookeeper")).isEqualTo(2);

        assertThat(err.toString()).contains("measures none of --systems [zookeeper]");
    }

    @Test
    void measuresRatisAndSofaJraftOnlyAtTheLeaderOfThreeVoters() {
        List<Product> systems = List.of(Product.RATIS, Product.JRAFT);
        Plan plan = new Plan(List.of(Workload.values()), systems, 1, 1, null, null, List.of(), false);

        assertThat(plan.measurements())
                .extracting(Turn::row)
                .containsOnly(Workload.W1, Workload.W16, Workload.W256, Workload.FAILOVER)
                .hasSize(8);
    }

    @Test
    void measuresTheDiskOncePerWriteRowAndRepetition() {
        List<Workload> rows = List.of(Workload.W1, Workload.READS, Workload.LARGE, Workload.FAILOVER);
        Plan plan = new Plan(rows, List.of(Product.values()), 2, 1, null, null, List.of(), false);

        assertThat(plan.measurements())
                .filteredOn(Plan::measuresDisk)
                .extracting(Turn::row)
                .containsExactly(Workload.W1, Workload.LARGE, Workload.W1, Workload.LARGE);
    }

    @Test
    void failedMeasurementStaysInTheTableAndFailsTheCommand() throws Exception {
        Result failed = new Result(Workload.W16, Product.JGROUPS, "setup", false, false, null, null, "no leader", null);

        assertThat(run("--from", file("a", load(Product.ZAB, 100), failed).toString()))
                .isEqualTo(1);

        assertThat(out.toString()).contains("| JGroups-raft | - | - | - | - | 0 | 0; failed runs: 1 |");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{\"row\":\"W16\",\"sys", "{}", "null", "{\"row\":\"W1\",\"system\":\"ZAB\",\"setup\":\"\"}"})
    void namesTheLineOfAMalformedResult(String line) throws Exception {
        Path file = Files.writeString(directory.resolve("a"), "\n" + line);

        assertThat(run("--from", file.toString())).isEqualTo(2);

        assertThat(err.toString()).contains(file.toString(), "Line 2 is not a result");
    }

    @Test
    void chartNeverOverwritesRawResults() throws Exception {
        Path file = file("chart.svg", load(Product.ZAB, 100));

        assertThat(run("--from", file.toString())).isEqualTo(2);

        assertThat(ResultFile.read(file)).containsExactly(load(Product.ZAB, 100));
    }

    @Test
    void eachSystemGoesFirstOnce() {
        List<Product> systems = List.of(Product.ZAB, Product.ZOOKEEPER);
        Plan plan = new Plan(List.of(Workload.W1), systems, 2, 1, null, null, List.of(), false);

        assertThat(plan.measurements())
                .extracting(Turn::system)
                .containsExactly(Product.ZAB, Product.ZOOKEEPER, Product.ZOOKEEPER, Product.ZAB);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "ZAB, reads, 2",
        "ZAB, linearizable-reads, 1",
        "ZAB, typed, 1",
        "ZAB_TLS, follower, 1",
        "ZOOKEEPER, reads, 1",
        "ZOOKEEPER_TUNED, w1, 1",
        "JGROUPS_NODELAY, typed, 1",
        "JGROUPS, reads, 2",
        "RATIS, w16, 2",
        "JRAFT, w16, 2"
    })
    void measuresLoadAndFailoverOfEachSystem(Product system, String row, int kills) throws Exception {
        Path results = directory.resolve("results.jsonl");
        // The system's temporary directory may be in memory, which the command rejects.
        Path data = Path.of("target", "smoke-" + system);

        int status = run(
                "--systems=" + system,
                "--rows=" + row + ",failover",
                "--kills=" + kills,
                "--repetitions=1",
                "--warmup=0.1",
                "--seconds=0.2",
                "--jvm-option=-Xms64m",
                "--jvm-option=-XX:TieredStopAtLevel=1",
                "--dir=" + data,
                "--results=" + results);

        assertThat(status).as(err.toString()).isZero();
        assertThat(Summary.byRow(ResultFile.read(results)))
                .extracting(summaries -> summaries.get(0).count())
                .containsExactly(1, kills);
        assertThat(out.toString()).contains("runs that never became steady: 1");
        assertThat(ResultFile.read(results))
                .allMatch(result -> (result.diskLimit() != null) == result.row().isWriteLoad());
        assertThat(ProcessHandle.current().children()).isEmpty();
    }

    @Test
    @Tag("long")
    void reusedClustersAreWarmedUpOnceAndThenTakeTurns() throws Exception {
        Path results = directory.resolve("results.jsonl");

        int status = run(
                "--systems=jgroups,jgroups-nodelay",
                "--rows=w16",
                "--reuse-clusters",
                "--repetitions=2",
                "--warmup=0.1",
                "--seconds=0.2",
                "--jvm-option=-Xms64m",
                "--jvm-option=-XX:TieredStopAtLevel=1",
                "--dir=" + Path.of("target", "smoke-reuse"),
                "--results=" + results);

        assertThat(status).as(err.toString()).isZero();
        assertThat(ResultFile.read(results))
                .extracting(Result::system)
                .containsExactly(Product.JGROUPS, Product.JGROUPS_NODELAY, Product.JGROUPS_NODELAY, Product.JGROUPS);
        String progress = err.toString();
        assertThat(progress.lastIndexOf("warm-up at")).isBetween(0, progress.indexOf("per second"));
        assertThat(ProcessHandle.current().children()).isEmpty();
    }

    private int run(String... options) {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add("--chart=" + directory.resolve("chart.svg"));
        return new CommandLine(new ReplicationCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments.toArray(String[]::new));
    }

    private String chartText() throws Exception {
        return DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(directory.resolve("chart.svg").toFile())
                .getDocumentElement()
                .getTextContent();
    }

    private Path file(String name, Result... results) throws IOException {
        Path file = directory.resolve(name);
        for (Result result : results) {
            ResultFile.append(file, result);
        }
        return file;
    }

    private static Result load(Product system, double perSecond) {
        return load(Workload.W16, system, perSecond, null);
    }

    private static Result load(Workload row, Product system, double perSecond, Double diskLimit) {
        return new Result(
                row,
                system,
                "setup",
                false,
                false,
                new Throughput(perSecond, 2, 30, 40, 1, null),
                null,
                null,
                diskLimit);
    }

    private static Result kill(Product system, double millis) {
        return new Result(
                Workload.FAILOVER, system, "setup", false, false, null, new Result.Failover(millis, 0), null, null);
    }
}
