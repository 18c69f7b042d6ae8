package io.zab.server.cli;

import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.Terminal;
import java.util.Map;
import picocli.CommandLine;

/** The commands {@code purge} and {@code queue purge}. Each describes what it will delete before it asks. */
abstract class PurgeCommand extends RecipeCommand {
    @CommandLine.Mixin
    private final Confirmation confirmation = new Confirmation();

    @CommandLine.Option(names = "--dry-run", description = "Only print what would be deleted.")
    private boolean dryRun;

    PurgeCommand(Terminal terminal) {
        super(terminal);
    }

    final int purge(String kind, String parameter, String name) throws InterruptedException {
        String path = "/console/purge/" + encoded("kind", kind) + "?" + parameter + "=" + encoded(parameter, name);
        Answer answer = get(path);
        Map<String, ?> preview = answer.json();
        boolean none = row(preview, "count").equals("0");
        String summary = none
                ? "Nothing to delete."
                : "This deletes " + preview.get("count") + " " + kind + " with " + preview.get("bytes")
                        + " bytes. The first names are " + row(preview, "examples") + ".";
        if (!row(preview, "inUse").equals("0")) {
            summary += " It keeps what is in use: " + preview.get("inUse") + ".";
        } else if (none) {
            summary += " Names include their namespace, and a prefix needs --prefix instead of *. See zab usage.";
        }
        if (dryRun) {
            return print(answer, summary);
        }
        terminal.err().println(summary);
        if (!none) {
            confirmation.require(this, "Delete them for good?");
            answer = change("POST", path + "&seen=" + preview.get("seen"), NO_BODY);
        }
        return print(answer, answer.json().get("count"));
    }

    @CommandLine.Command(
            name = "purge",
            description = "Delete the entries of one kind by name or prefix. Prints their number.",
            defaultValueProvider = ClientCommand.LongerTimeout.class)
    static final class OfKind extends PurgeCommand {
        @CommandLine.Parameters(
                index = "0",
                paramLabel = "KIND",
                description = "messages, offer-keys, settings, counters, latches or work-items.")
        private String kind = "";

        @CommandLine.Parameters(index = "1", paramLabel = "NAME", description = "The full name, as usage prints it.")
        private String name = "";

        @CommandLine.Option(names = "--prefix", description = "Delete under every name that starts with NAME.")
        private boolean prefix;

        OfKind(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return purge(kind, prefix ? "prefix" : "name", name);
        }
    }

    @CommandLine.Command(
            name = "purge",
            description = "Delete the ready, delayed and dead messages. Prints their number.",
            defaultValueProvider = ClientCommand.LongerTimeout.class)
    static final class OfQueue extends PurgeCommand {
        @CommandLine.Parameters(index = "0", paramLabel = "QUEUE", description = "The queue's name.")
        private String name = "";

        OfQueue(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return purge("messages", "name", name);
        }
    }
}
