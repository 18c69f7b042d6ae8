package io.zab.benchmarks.rocksdb;

import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.support.WarmUp;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code rocksdb} command. */
@Command(
        name = "rocksdb",
        description = "Measures restarts, writes and a full copy of three nodes whose state is in RocksDB.",
        showDefaultValues = true,
        sortOptions = false)
public final class RocksCommand extends Subcommand {
    private static final int MIB_MIN = 2;
    private static final int MIB_MAX = 16_384;

    @Option(names = "--mib", description = "The small state in MiB. The large one is four times that.")
    private int mib = 512;

    @Option(names = "--turns", description = "Measured turns of writes, or full copies, per cluster.")
    private int turns = 3;

    @Option(names = "--warmup", description = WarmUp.HELP)
    private double warmup = WarmUp.DEFAULT_SECONDS;

    @Option(
            names = "--copies",
            description = "Measure only full copies of the small state, by files and by rows, and a long query.")
    private boolean copies;

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        if (mib < MIB_MIN || mib > MIB_MAX) {
            throw new ParameterException(commandLine, "--mib is " + mib + ". Use " + MIB_MIN + " to " + MIB_MAX);
        }
        Options.positive(commandLine, "--turns", turns);
        if (!Files.exists(TableNode.IO_COUNTERS)) {
            throw new ParameterException(commandLine, "This system has no " + TableNode.IO_COUNTERS + ". Run on Linux");
        }
        DataDirectory data = new DataDirectory(commandLine, directory);
        Runner runner = new Runner(commandLine.getErr());
        WarmUp warmUp = new WarmUp(Options.duration(commandLine, "--warmup", warmup), runner);
        RocksSuite suite = new RocksSuite(mib, turns, warmUp, runner);
        MarkdownTable table = data.inSubdirectory(copies ? suite::runCopies : suite::run);
        commandLine
                .getOut()
                .printf(
                        "%s; --mib %d %s%n%s",
                        data.describeMachine(),
                        mib,
                        (copies ? "--copies " : "") + "--turns " + turns,
                        table + warmUp.notes());
        return 0;
    }
}
