package io.zab.server.cli;

import io.zab.http.internal.admin.ReplicasRoute;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import picocli.CommandLine;

/** The {@code snapshot} command. */
@CommandLine.Command(
        name = "snapshot",
        description = "Make all nodes take a snapshot, which shortens their next start.",
        defaultValueProvider = ClientCommand.LongerTimeout.class)
final class SnapshotCommand extends CompareCommand {
    SnapshotCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        post(ReplicasRoute.SNAPSHOT + "?", "The snapshot covers the log up to ", "zxid");
        return ExitStatus.DONE;
    }
}
