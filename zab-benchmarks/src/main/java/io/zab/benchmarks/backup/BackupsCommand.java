package io.zab.benchmarks.backup;

import io.zab.Backups;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** The {@code backups} command. */
@Command(
        name = "backups",
        description = "Measures a record's writes with and without continuous backups, and how fast their log is read.",
        showDefaultValues = true,
        sortOptions = false)
public final class BackupsCommand extends Subcommand {
    @Option(
            names = "--seconds",
            description = "Measured seconds of writes per repetition, after as many for the warm-up.")
    private double seconds = 5;

    @Option(names = "--repetitions", description = "Measurements of the writes, with and without the copy.")
    private int repetitions = 7;

    @Option(names = "--megabytes", split = ",", description = "Sizes of the log to read back.")
    private List<Integer> megabytes = List.of(100, 1_000);

    @Option(names = "--value", description = "Bytes per value.")
    private int valueBytes = 100;

    @Option(names = "--outstanding", description = "Updates in flight.")
    private int outstanding = 256;

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Option(
            names = "--backup-dir",
            showDefaultValue = Visibility.NEVER,
            description = "Directory for the backups while the writes are compared. The default is --dir.")
    private @Nullable Path backupDirectory;

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        Duration measured = Options.duration(commandLine, "--seconds", seconds);
        Options.positive(commandLine, "--repetitions", repetitions);
        Options.positive(commandLine, "--value", valueBytes);
        Options.positive(commandLine, "--outstanding", outstanding);
        DataDirectory data = new DataDirectory(commandLine, directory);
        Runner runner = new Runner(commandLine.getErr());
        DataDirectory share =
                backupDirectory == null ? data : new DataDirectory(commandLine, "--backup-dir", backupDirectory);
        MarkdownTable writes = measureWrites(data, share, measured, runner);
        MarkdownTable reads = new MarkdownTable(
                1,
                "Log, MB | Written in, s | Loaded in, s | Written / loaded | Checked in, s | Old heap while loading, MB");
        for (int size : megabytes) {
            runner.log(size + " MB", "is written and read");
            reads.add(data.inSubdirectory(root -> measureRead(root, size)));
        }
        commandLine
                .getOut()
                .printf(
                        "%s; --seconds %s --repetitions %d --value %d --outstanding %d%n%s%n%s",
                        data.describeMachine(), seconds, repetitions, valueBytes, outstanding, writes, reads);
        return 0;
    }

    private MarkdownTable measureWrites(DataDirectory data, DataDirectory share, Duration measured, Runner runner)
            throws Exception {
        List<Double> without = new ArrayList<>();
        List<Double> with = new ArrayList<>();
        measureRate(data, share, true, measured); // This compiles the code for both.
        for (int turn = 0; turn < 2 * repetitions; turn++) {
            boolean continuous = (turn + 1) / 2 % 2 == 1; // Each goes first in every other pair.
            double rate = measureRate(data, share, continuous, measured);
            (continuous ? with : without).add(rate);
            runner.log(continuous ? "with the copy" : "without", Figures.number(rate) + " updates/s");
        }
        MarkdownTable table = new MarkdownTable(0, "Without the copy, updates/s | With it | With / without");
        table.add(
                Figures.spread(without, Double::doubleValue),
                Figures.spread(with, Double::doubleValue),
                Figures.number(
                        Figures.median(with, Double::doubleValue) / Figures.median(without, Double::doubleValue)));
        return table;
    }

    private double measureRate(DataDirectory data, DataDirectory share, boolean continuous, Duration measured)
            throws Exception {
        return data.inSubdirectory(root -> share.inSubdirectory(backups -> {
            try (BackupCluster cluster = new BackupCluster(root, backups, continuous)) {
                writeFor(cluster, measured);
                return writeFor(cluster, measured);
            }
        }));
    }

    private double writeFor(BackupCluster cluster, Duration duration) throws InterruptedException {
        long began = System.nanoTime();
        long updates = cluster.write(valueBytes, outstanding, () -> System.nanoTime() - began >= duration.toNanos());
        return updates / secondsSince(began);
    }

    private String[] measureRead(Path root, int size) throws Exception {
        Path backups = root.resolve("backups");
        double written;
        int hash;
        try (BackupCluster cluster = new BackupCluster(root, backups, true)) {
            long began = System.nanoTime();
            cluster.write(valueBytes, outstanding, new LogSize(backups, size * 1_000_000L)::isReached);
            written = secondsSince(began);
            hash = cluster.hashOfState();
        }
        // The early backups would spare the reader most of the log.
        for (Path file : files(backups, ".backup")) {
            if (!String.valueOf(file.getFileName()).startsWith("00000001-")) {
                Files.delete(file);
            }
        }
        long began = System.nanoTime();
        Backups.verify(backups);
        double checked = secondsSince(began);

        System.gc();
        oldPools().forEach(MemoryPoolMXBean::resetPeakUsage);
        var record = BackupCluster.newRecord();
        began = System.nanoTime();
        Backups.load(backups, record.mount());
        double loaded = secondsSince(began);
        long heap = oldPools().mapToLong(pool -> pool.getPeakUsage().getUsed()).sum();
        if (record.readLocal().join().hashCode() != hash) {
            throw new IllegalStateException("The loaded state differs from the written one");
        }
        return Stream.of(bytesOfLog(backups) / 1e6, written, loaded, written / loaded, checked, heap / 1e6)
                .map(Figures::number)
                .toArray(String[]::new);
    }

    /** Looks at the folder at most ten times a second, so that it hardly slows the writes. */
    private static final class LogSize {
        private final Path backups;
        private final long bytes;
        private long lookedAt = System.nanoTime();

        LogSize(Path backups, long bytes) {
            this.backups = backups;
            this.bytes = bytes;
        }

        boolean isReached() {
            if (secondsSince(lookedAt) < 0.1) {
                return false;
            }
            lookedAt = System.nanoTime();
            try {
                return bytesOfLog(backups) >= bytes;
            } catch (IOException | UncheckedIOException _) {
                return false; // A node has just renamed a backup.
            }
        }
    }

    private static long bytesOfLog(Path backups) throws IOException {
        return files(backups, "-1.log").stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    private static List<Path> files(Path folder, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }

    private static Stream<MemoryPoolMXBean> oldPools() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().matches(".*(Old|Tenured).*"));
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
