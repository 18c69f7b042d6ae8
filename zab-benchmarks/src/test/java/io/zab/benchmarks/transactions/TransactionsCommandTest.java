package io.zab.benchmarks.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("long")
@Timeout(600)
class TransactionsCommandTest {
    /** The command refuses a temporary directory that is in memory. */
    private static final Path DATA = Path.of("target", "transactions-test");

    private final StringWriter out = new StringWriter();
    private final StringWriter progress = new StringWriter();

    @Test
    void measuresAndChecksEveryRowOnZabAndLeavesNothingBehind() throws Exception {
        Path directory = Files.createTempDirectory(Files.createDirectories(DATA), "run");
        List<ProcessHandle> before = ProcessHandle.current().children().toList();

        int status = execute(
                "--rows=" + Stream.of(Row.values()).map(Row::name).collect(Collectors.joining(",")),
                "--systems=RECORD,MACHINE",
                "--round-trips=2",
                "--warmup=0",
                "--ramp=0.1",
                "--seconds=0.3",
                "--repetitions=1",
                "--jvm-option=-XX:TieredStopAtLevel=1",
                "--dir=" + directory);

        assertThat(status).as(progress::toString).isZero();
        assertThat(Row.values())
                .allSatisfy(row -> assertThat(out.toString())
                        .containsPattern(row.label + " \\| 2 \\| [\\d,.]+ \\| " + (row == Row.WATCHES ? "-" : "\\d")));
        assertThat(out.toString()).contains("in round trips");
        assertThat(directory).isEmptyDirectory();
        assertThat(ProcessHandle.current().children().toList()).isSubsetOf(before);
    }

    @Test
    void warmsUpOnceForAllRoundTrips() {
        int status = execute(
                "--rows=LEADER_READS",
                "--systems=RECORD",
                "--round-trips=20,0",
                "--warmup=0.1",
                "--ramp=0.1",
                "--seconds=0.3",
                "--repetitions=1",
                "--dir=" + DATA);

        assertThat(status).as(progress::toString).isZero();
        assertThat(progress.toString()).containsOnlyOnce("warm-up at");
        assertThat(out.toString()).contains("at the leader | 0 | ", "at the leader | 20 | ");
    }

    @Test
    void skipsPeersThatAreNotInstalled(@TempDir Path empty) {
        int status = execute("--systems=POSTGRESQL,ETCD", "--postgresql=" + empty, "--etcd=" + empty, "--dir=" + DATA);

        assertThat(status).as(progress::toString).isZero();
        assertThat(out.toString()).contains("Skipped postgresql", "with --postgresql", "Skipped etcd", "with --etcd");
    }

    private int execute(String... arguments) {
        return new CommandLine(new TransactionsCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(progress))
                .execute(arguments);
    }
}
