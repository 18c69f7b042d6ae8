package io.zab.server.program;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Base class with the options that all commands share. */
@CommandLine.Command(sortOptions = false, usageHelpAutoWidth = true)
public abstract class Command implements Callable<Integer> {
    @CommandLine.Option(
            names = "--json",
            description = "Print machine-readable results: the last line of stdout, if any, is one JSON object.")
    protected boolean json;

    @CommandLine.Option(
            names = "--log",
            paramLabel = "LEVEL",
            description = "Log level for stderr: error, warn (default), info, debug or trace.")
    private @Nullable Level log;

    @CommandLine.Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // read by picocli
    private boolean help;

    @CommandLine.Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandLine.Model.CommandSpec spec;

    protected final Terminal terminal;

    protected Command(Terminal terminal) {
        this.terminal = terminal;
    }

    /** The values of {@code --log}. */
    enum Level {
        ERROR,
        WARN,
        INFO,
        DEBUG,
        TRACE
    }

    @Override
    public final Integer call() throws Exception {
        if (log != null) {
            Logging.level(log);
        }
        return run();
    }

    /** Runs the command and returns its exit status. */
    protected abstract int run() throws Exception;

    /** Returns the exception for a usage error. */
    public final CommandLine.ParameterException misused(String message) {
        return new CommandLine.ParameterException(spec.commandLine(), message);
    }

    /** Returns the value of a numeric option, or reports a usage error if it is out of range. */
    public final long inRange(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw misused(option + " is " + value + "; it must be from " + min + " to " + max);
        }
        return value;
    }

    /** Returns the value of a path option, or reports a usage error if it is empty. */
    public final Path nonEmpty(String option, Path path) {
        if (path.toString().isEmpty()) {
            throw misused(option + " is empty; specify a path");
        }
        return path;
    }

    /** Returns the program's arguments as they were given. */
    protected final List<String> arguments() {
        return spec.commandLine().getParseResult().originalArgs();
    }

    /** Returns the long name of each option that was given. */
    public final List<String> givenOptions() {
        return spec.commandLine().getParseResult().matchedOptions().stream()
                .map(CommandLine.Model.OptionSpec::longestName)
                .toList();
    }

    /** Returns the value of an option that was given. */
    public final Object optionValue(String name) {
        return spec.findOption(name).getValue();
    }

    protected static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The JVM is already shutting down, and the hook is running.
        }
    }
}
