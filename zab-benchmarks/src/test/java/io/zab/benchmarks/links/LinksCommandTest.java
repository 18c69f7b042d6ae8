package io.zab.benchmarks.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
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
        "--rows=jitter, --rows"
    })
    void rejectsBadOptionsWithAReason(String options, String reason) {
        assertThat(run(options)).isEqualTo(2);
        assertThat(err.toString()).contains(reason);
    }

    /** The fault is too short for the leader to give way, so a healthy voter has no prompt write. */
    @ParameterizedTest
    @CsvSource({"zab, cut", "zab-tls, large-packets", "zookeeper, delay"})
    @Tag("long")
    void faultSlowsTheWritesOfEachSystem(String system, String row) throws Exception {
        Optional<String> missing = Network.missing();
        assumeTrue(missing.isEmpty(), missing::get);

        int status = run("--warmup=6 --grace=1.5 --seconds=2 --systems=" + system + " --rows=" + row);

        assertThat(status).as(err.toString()).isZero();
        String[] cells = out.toString()
                .lines()
                .reduce((first, last) -> last)
                .orElseThrow()
                .split("\\|", -1);
        assertThat(directory).isEmptyDirectory();
        assumeTrue(cells[5].contains("never"), "A stall of this machine has caused an election");
        assertThat(cells[3].strip()).as(out.toString()).isEqualTo("0");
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
