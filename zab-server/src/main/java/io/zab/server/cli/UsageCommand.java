package io.zab.server.cli;

import io.zab.server.kv.Keys;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** The {@code usage} command. */
@CommandLine.Command(
        name = "usage",
        description = "List what uses the recipes' memory, largest first: size, entries, kind and name.")
final class UsageCommand extends RecipeCommand {
    @CommandLine.Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Only the names that start with this.")
    private String prefix = "";

    @CommandLine.Option(names = "--namespaces", description = "Print the size of each namespace instead.")
    private boolean namespaces;

    UsageCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        if (namespaces && !prefix.isEmpty()) {
            throw misused("--namespaces lists all namespaces. Leave out the prefix");
        }
        List<Map<?, ?>> users = readAll(
                namespaces ? "/console/namespaces?" : "/console/usage?name=" + Keys.encode(prefix) + "&", "entries");
        if (json) {
            return printAll(users, "usage");
        }
        for (Map<?, ?> user : users) {
            String name = namespaces ? row(user, "namespace") : row(user, "count", "kind", "name");
            terminal.out()
                    .println(user.get("bytes") + " bytes\t" + (name.isEmpty() ? "-" : name)
                            + (Boolean.TRUE.equals(user.get("prefix")) ? "*" : ""));
        }
        return ExitStatus.DONE;
    }
}
