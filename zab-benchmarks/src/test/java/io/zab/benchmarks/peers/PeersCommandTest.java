package io.zab.benchmarks.peers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.zab.benchmarks.Main;
import io.zab.benchmarks.support.Daemons;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

@Tag("long")
@Timeout(600)
class PeersCommandTest {
    /** The command refuses a temporary directory that is in memory. */
    private static final Path DATA = Path.of("target", "peers-test");

    @ParameterizedTest
    @EnumSource
    void measuresEveryRowOnBothSystemsAndLeavesNothingBehind(Peer peer) throws Exception {
        assumeTrue(
                Daemons.isInstalled(peer.program(Path.of(RabbitServers.DEBIAN_FOLDER))),
                "Debian's " + peer.debianPackage + " must be installed");
        List<PeerRow> rows =
                Stream.of(PeerRow.values()).filter(row -> row.peer == peer).toList();
        Path directory = Files.createTempDirectory(Files.createDirectories(DATA), "run");
        List<ProcessHandle> before = ProcessHandle.current().children().toList();
        StringWriter out = new StringWriter();
        StringWriter progress = new StringWriter();

        int status = new CommandLine(new PeersCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(progress))
                .execute(
                        "--rows=" + rows.stream().map(PeerRow::name).collect(Collectors.joining(",")),
                        "--warmup=0.5",
                        "--seconds=3",
                        "--backlog=100",
                        "--repetitions=1",
                        "--starts=1",
                        "--dir=" + directory);

        assertThat(status).as(progress::toString).isZero();
        assertThat(out.toString()).contains(peer.title + ", per second");
        assertThat(rows)
                .allSatisfy(
                        row -> assertThat(out.toString()).containsPattern(row.label + " \\| \\d.* to [\\d.]+\\) \\|"));
        assertThat(directory).isEmptyDirectory();
        assertThat(ProcessHandle.current().children().toList()).isSubsetOf(before);
    }

    @Test
    void skipsTheRowsOfAPeerThatIsNotInstalled(@TempDir Path empty) throws Exception {
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "peers",
                "--rows=lock,locks",
                "--dir=" + DATA);
        command.environment().put("PATH", empty.toString());
        Process process = command.redirectErrorStream(true).start();

        assertThat(process.getInputStream()).asString(UTF_8).contains("Skipped the rows [lock, locks]", "etcd-server");
        assertThat(process.waitFor()).isZero();
    }
}
