package io.zab.benchmarks.peers;

import io.zab.benchmarks.Report;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.Daemons;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.support.WarmUp;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code peers} command. */
@Command(
        name = "peers",
        description =
                "Measures zab's servers beside RabbitMQ's quorum queue and etcd's lock, and prints Markdown tables.",
        showDefaultValues = true,
        sortOptions = false)
public final class PeersCommand extends Subcommand {

    @Option(names = "--rows", split = ",", paramLabel = "ROW", description = "Rows to measure.")
    private List<PeerRow> rows = List.of(PeerRow.values());

    @Option(names = "--seconds", description = "Measured seconds per system and repetition.")
    private double seconds = 5;

    @Option(names = "--warmup", description = WarmUp.HELP)
    private double warmup = WarmUp.DEFAULT_SECONDS;

    @Option(names = "--repetitions", description = "Measurements per system and row.")
    private int repetitions = 3;

    @Option(names = "--starts", description = "New clusters of each system in the row first-minute.")
    private int starts = 3;

    @Option(names = "--backlog", description = "Messages in each round of the row drain. The row singly uses a tenth.")
    private int backlog = 10_000;

    @Option(names = "--rabbitmq", description = "The folder that has the program rabbitmq-server.")
    private Path rabbitmq = Path.of(RabbitServers.DEBIAN_FOLDER);

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Override
    protected int run(CommandLine commandLine) {
        Timing timing = Timing.afterRamp(Options.duration(commandLine, "--seconds", seconds));
        Options.positive(commandLine, "--repetitions", repetitions);
        Options.positive(commandLine, "--starts", starts);
        Options.positive(commandLine, "--backlog", backlog);
        DataDirectory data = new DataDirectory(commandLine, directory);
        Runner runner = new Runner(commandLine.getErr());
        WarmUp warmUp = new WarmUp(Options.duration(commandLine, "--warmup", warmup), runner);
        Timing firstMinute =
                new Timing(Duration.ZERO, Options.duration(commandLine, "--warmup", Math.min(60, warmup + seconds)));
        Path programs = rabbitmq.toAbsolutePath();
        PrintWriter out = commandLine.getOut();
        out.printf(
                "%s; --seconds %s --warmup %s --repetitions %d%n",
                data.describeMachine(), seconds, warmup, repetitions);
        for (Peer peer : rows.stream().map(row -> row.peer).distinct().toList()) {
            if (Daemons.isInstalled(peer.program(programs))) {
                Report report = new Report(peer.title);
                PeerSuite suite = new PeerSuite(
                        peer, programs, warmUp, firstMinute, starts, timing, repetitions, backlog, runner, report);
                runner.attempt(peer.title, () -> suite.run(rowsOf(peer), data));
                out.print(report.markdown());
            } else {
                out.printf(
                        "%nSkipped the rows %s, because %s is not installed. Install Debian's %s.%n",
                        rowsOf(peer), peer.program(programs), peer.debianPackage);
            }
            out.flush();
        }
        out.printf("%s", warmUp.notes());
        return runner.status();
    }

    private List<PeerRow> rowsOf(Peer peer) {
        return rows.stream().filter(row -> row.peer == peer).distinct().toList();
    }
}
