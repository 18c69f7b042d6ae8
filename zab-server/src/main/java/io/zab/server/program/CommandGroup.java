package io.zab.server.program;

import picocli.CommandLine;

/** Base class of a command that only groups subcommands. */
@CommandLine.Command(synopsisSubcommandLabel = "COMMAND", usageHelpAutoWidth = true)
public abstract class CommandGroup implements Runnable {
    @CommandLine.Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandLine.Model.CommandSpec spec;

    @CommandLine.Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // read by picocli
    private boolean help;

    /** Called when no subcommand is given. */
    @Override
    public final void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(),
                "Missing command; use one of "
                        + String.join(", ", spec.subcommands().keySet()));
    }
}
