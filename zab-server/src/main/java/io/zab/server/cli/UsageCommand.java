package io.zab.server.cli;

import io.zab.http.internal.http.Keys;
import io.zab.http.internal.json.Json;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** The {@code usage} command. */
@CommandLine.Command(
        name = "usage",
        description = "List what uses the memory, largest first: size, entries, kind and name.")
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
        Table table = namespaces
                ? new Table(terminal, "size", "namespace")
                : new Table(terminal, "size", "entries", "kind", "name");
        table.print(users.stream().map(UsageCommand::cells).toList());
        return ExitStatus.DONE;
    }

    private static Map<?, ?> cells(Map<?, ?> user) {
        return Json.object(
                "size",
                user.get("bytes") + " bytes",
                "namespace",
                "".equals(user.get("namespace")) ? null : user.get("namespace"),
                "entries",
                user.get("count"),
                "kind",
                user.get("kind"),
                "name",
                user.get("name") + (Boolean.TRUE.equals(user.get("prefix")) ? "*" : ""));
    }
}
