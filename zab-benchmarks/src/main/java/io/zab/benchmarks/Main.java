package io.zab.benchmarks;

import io.zab.benchmarks.backup.BackupsCommand;
import io.zab.benchmarks.clients.ClientsCommand;
import io.zab.benchmarks.export.ExportCommand;
import io.zab.benchmarks.heap.EntriesCommand;
import io.zab.benchmarks.heap.HeapCommand;
import io.zab.benchmarks.heap.PauseCommand;
import io.zab.benchmarks.idle.IdleCommand;
import io.zab.benchmarks.links.LinksCommand;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.peers.PeersCommand;
import io.zab.benchmarks.record.RecordCommand;
import io.zab.benchmarks.replication.ReplicationCommand;
import io.zab.benchmarks.replication.RestartCommand;
import io.zab.benchmarks.replication.ScaleCommand;
import io.zab.benchmarks.rocksdb.RocksCommand;
import io.zab.benchmarks.sqlite.SqliteCommand;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.NetworkDelay;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.WarmUp;
import io.zab.benchmarks.transactions.TransactionsCommand;
import io.zab.benchmarks.volume.VolumesCommand;
import io.zab.benchmarks.zookeeper.ZookeeperCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line. Tables go to standard output and progress to standard error. */
@Command(
        name = "zab-benchmarks",
        description =
                "Without a command, measures zab's recipes beside Curator on ZooKeeper and prints Markdown tables.",
        subcommands = {
            ReplicationCommand.class,
            RecordCommand.class,
            ExportCommand.class,
            TransactionsCommand.class,
            VolumesCommand.class,
            LinksCommand.class,
            ScaleCommand.class,
            PeersCommand.class,
            RocksCommand.class,
            SqliteCommand.class,
            ZookeeperCommand.class,
            ClientsCommand.class,
            IdleCommand.class,
            RestartCommand.class,
            BackupsCommand.class,
            HeapCommand.class,
            PauseCommand.class,
            EntriesCommand.class
        },
        showDefaultValues = true,
        sortOptions = false,
        footer = "%nThe exit status is 1 if a measurement or one of its checks fails.")
public final class Main implements Callable<Integer> {
    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Rows to measure: ${COMPLETION-CANDIDATES}. The default is all.")
    private List<Row> rows = new ArrayList<>();

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "SYSTEM",
            description = "Systems to measure: ${COMPLETION-CANDIDATES}.")
    private List<RecipeSystem> systems = List.of(RecipeSystem.values());

    @Option(names = "--seconds", description = "Measured seconds per system and repetition.")
    private double seconds = 3;

    @Option(names = "--warmup", description = WarmUp.HELP)
    private double warmup = WarmUp.DEFAULT_SECONDS;

    @Option(names = "--repetitions", description = "Measurements per system and row.")
    private int repetitions = 3;

    @Mixin
    NetworkDelay delay = new NetworkDelay();

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help.")
    boolean help;

    private final CommandLine commandLine = new CommandLine(this).setCaseInsensitiveEnumValuesAllowed(true);

    private Main() {}

    /** Runs the benchmarks. */
    public static void main(String[] arguments) {
        System.exit(new Main().commandLine.execute(arguments));
    }

    @Override
    public Integer call() {
        Duration measured = Options.duration(commandLine, "--seconds", seconds);
        Timing timing = new Timing(measured, measured); // Each measurement has a new cluster.
        Options.positive(commandLine, "--repetitions", repetitions);
        delay.apply(commandLine);
        DataDirectory data = new DataDirectory(commandLine, directory);
        Runner runner = new Runner(commandLine.getErr());
        WarmUp warmUp = new WarmUp(Options.duration(commandLine, "--warmup", warmup), runner);
        RecipeSuite suite = new RecipeSuite(data, systems, warmUp, timing, repetitions, runner);
        Report report = new Report();
        for (Row row : rows.isEmpty() ? List.of(Row.values()) : rows) {
            runner.attempt("Row " + row, () -> suite.run(row.comparisons(), report));
        }
        commandLine
                .getOut()
                .printf(
                        "%s; --seconds %s --warmup %s --repetitions %d%n%s",
                        data.describeMachine(), seconds, warmup, repetitions, report.markdown() + warmUp.notes());
        return runner.status();
    }
}
