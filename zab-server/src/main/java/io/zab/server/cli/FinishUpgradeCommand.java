package io.zab.server.cli;

import io.zab.http.internal.admin.UpgradeRoute;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import picocli.CommandLine;

/** The {@code finish-upgrade} command. */
@CommandLine.Command(
        name = "finish-upgrade",
        description = "Activate what an upgrade holds back. Afterwards the earlier release no longer starts.",
        defaultValueProvider = ClientCommand.LongerTimeout.class)
final class FinishUpgradeCommand extends CompareCommand {
    FinishUpgradeCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        post(UpgradeRoute.FINISH + "?", "");
        return ExitStatus.DONE;
    }
}
