package io.zab.server.cli;

import io.zab.http.internal.admin.ReplicasRoute;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import picocli.CommandLine;

/** The {@code repair} command. */
@CommandLine.Command(
        name = "repair",
        description =
                "Replace a running node's state with that of another node. The earlier state is kept as a backup.",
        footer = {"", "Example:", "  repair --node 3 --from 1"},
        defaultValueProvider = ClientCommand.LongerTimeout.class)
final class RepairCommand extends CompareCommand {
    @CommandLine.Option(
            names = "--node",
            required = true,
            paramLabel = "ID",
            description = "The node with the wrong state")
    private int node;

    @CommandLine.Option(
            names = "--from",
            required = true,
            paramLabel = "ID",
            description = "A node with the right state")
    private int from;

    @CommandLine.Option(names = "--force", description = "Accept a source that is out of service or in the minority")
    private boolean force;

    RepairCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        post(
                ReplicasRoute.REPAIR + "?node=" + node + "&from=" + from + (force ? "&force=true&" : "&"),
                "node " + node + " has copied the state of node " + from + "; ");
        return ExitStatus.DONE;
    }
}
