package io.zab.benchmarks.support;

import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What every named command has: its help, and the check that its options follow its name. */
public abstract class Subcommand implements Callable<Integer> {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help.")
    boolean help;

    @Spec
    @SuppressWarnings("NullAway.Init") // Picocli injects it.
    CommandSpec spec;

    /** Runs the command, and returns its exit status. */
    protected abstract int run(CommandLine commandLine) throws Exception;

    @Override
    public final Integer call() throws Exception {
        CommandLine commandLine = spec.commandLine();
        CommandLine parent = commandLine.getParent();
        // The parent has options of the same names, which would be ignored.
        if (parent != null && !parent.getParseResult().matchedOptions().isEmpty()) {
            String option = parent.getParseResult().matchedOptions().getFirst().longestName();
            throw new ParameterException(
                    commandLine, option + " comes before the word " + commandLine.getCommandName() + ". Put it after");
        }
        return run(commandLine);
    }
}
