package io.zab.benchmarks;

import io.zab.benchmarks.load.Timing;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The command line. Tables go to standard output and progress to standard error. */
@Command(
        name = "zab-benchmarks",
        description = "Measures zab's recipes beside Curator on ZooKeeper, and prints Markdown tables.",
        showDefaultValues = true,
        sortOptions = false,
        footer =
                "%nThe exit status is 1 if a measurement or one of its checks fails. A missed target is not a failure.")
public final class Main implements Callable<Integer> {
    private static final Set<String> MEMORY_FILE_SYSTEMS = Set.of("tmpfs", "ramfs");
    private static final double SECONDS_MIN = 0.1;
    private static final double SECONDS_MAX = 3_600;

    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Rows to measure: ${COMPLETION-CANDIDATES}. The default is all.")
    private List<Row> rows = new ArrayList<>();

    @Option(names = "--seconds", description = "Measured seconds per system and repetition.")
    private double seconds = 3;

    @Option(
            names = "--warmup",
            description = "Seconds of load before each measurement; three times as many in the first repetition.")
    private double warmup = 1.5;

    @Option(names = "--repetitions", description = "Measurements per system and row.")
    private int repetitions = 3;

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
        Timing timing = new Timing(duration("--warmup", warmup), duration("--seconds", seconds));
        if (repetitions < 1) {
            throw new ParameterException(commandLine, "--repetitions is " + repetitions + ". Use at least 1");
        }
        String fileSystem = prepareDirectory();
        PrintWriter errors = commandLine.getErr();
        Runner runner = new Runner(directory, timing, repetitions, errors);
        Report report = new Report();
        int status = 0;
        for (Row row : rows.isEmpty() ? List.of(Row.values()) : rows) {
            try {
                runner.run(row.comparisons(), report);
            } catch (Exception e) {
                errors.println(
                        "Row " + row + " failed and is left out. Run java with -Dlog=WARN to see the servers' logs.");
                e.printStackTrace(errors);
                errors.flush();
                status = 1;
            }
        }
        commandLine
                .getOut()
                .printf(
                        "%d cores, JDK %s, %s; --seconds %s --warmup %s --repetitions %d%n%s",
                        Runtime.getRuntime().availableProcessors(),
                        Runtime.version().feature(),
                        fileSystem,
                        seconds,
                        warmup,
                        repetitions,
                        report.markdown());
        return status;
    }

    private Duration duration(String option, double value) {
        if (!(value >= SECONDS_MIN && value <= SECONDS_MAX)) {
            throw new ParameterException(
                    commandLine, option + " is " + value + ". Use " + SECONDS_MIN + " to " + (int) SECONDS_MAX);
        }
        return Duration.ofMillis(Math.round(value * 1_000));
    }

    /** Creates the data directory and returns the type of its file system. */
    private String prepareDirectory() {
        String type;
        try {
            type = Files.getFileStore(Files.createDirectories(directory)).type();
        } catch (IOException e) {
            throw new ParameterException(
                    commandLine, "--dir " + directory + " cannot be used (" + e + "). Name a writable directory");
        }
        if (MEMORY_FILE_SYSTEMS.contains(type)) {
            throw new ParameterException(
                    commandLine,
                    "--dir " + directory + " is on " + type + ", where fsync does nothing. Name a directory on a disk");
        }
        return type;
    }
}
