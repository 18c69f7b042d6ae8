package io.zab.server.cli;

import io.zab.server.program.Command;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.io.Console;
import picocli.CommandLine;

/** The option {@code --yes}, and the question that it answers. */
final class Confirmation {
    @CommandLine.Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean yes;

    /** Asks if {@code bin/zab} runs on a terminal. Scripts that use {@code java -jar} expect no question. */
    void ask(String question) {
        if (Boolean.getBoolean("io.zab.launcher")) {
            prompt(question);
        }
    }

    private void prompt(String question) {
        Console console = yes ? null : Terminal.console();
        if (console != null
                && !String.valueOf(console.readLine("%s [y/N] ", Terminal.escape(question)))
                        .strip()
                        .matches("(?i)y|yes")) {
            throw new CommandFailed(ExitStatus.FAILED, "Cancelled. Nothing was changed");
        }
    }

    /** Asks on a terminal, and otherwise needs the option. */
    void require(Command command, String question) {
        if (!yes && Terminal.console() == null) {
            throw command.misused(Terminal.escape(question) + " There is no terminal to ask on. Add --yes");
        }
        prompt(question);
    }
}
