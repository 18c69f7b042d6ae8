package io.zab.server.cli;

import io.zab.server.program.Terminal;
import picocli.CommandLine;

/** The {@code instances} command. */
@CommandLine.Command(
        name = "instances",
        description =
                "List the services' instances: node, application, host, version of zab, state and what each holds.")
final class InstancesCommand extends RecipeCommand {
    @CommandLine.Mixin
    private final FilterOption filter = new FilterOption();

    InstancesCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        return printAll(
                readAll("/console/instances" + filter.query(), "entries"),
                "instances",
                "node",
                "application",
                "host",
                "version",
                "state",
                "holds");
    }
}
