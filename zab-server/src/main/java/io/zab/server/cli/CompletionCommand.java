package io.zab.server.cli;

import io.zab.http.internal.json.Json;
import io.zab.server.program.Command;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import picocli.AutoComplete;
import picocli.CommandLine;

/** The {@code completion} command: generates a shell's completion script from the server's commands. */
@CommandLine.Command(
        name = "completion",
        description = "Print the completion script for bash and zsh.",
        footer = {"", "Add this line to ~/.bashrc or ~/.zshrc:", "  eval \"$(zab completion)\""})
final class CompletionCommand extends Command {
    CompletionCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() {
        CommandLine root = new CommandLine(
                CommandLine.Model.CommandSpec.create().name("zab").mixinStandardHelpOptions(true));
        ServerCommands commands = new ServerCommands();
        commands.sections().stream()
                .flatMap(section -> section.commands().stream())
                .forEach(name -> root.addSubcommand(commands.create(name, terminal)));
        String script = AutoComplete.bash("zab", root);
        terminal.out().println(json ? Json.write(Json.object("script", script)) : script);
        return ExitStatus.DONE;
    }
}
