package io.zab.server.cli;

import io.zab.http.internal.json.Json;
import io.zab.http.internal.recipes.Ttl;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.CommandGroup;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.StopRequest;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;

/** The {@code work} command and its subcommands. */
@CommandLine.Command(
        name = "work",
        description = "Manage work items, which the cluster spreads over the workers of a group.")
final class WorkCommand extends CommandGroup {
    private WorkCommand() {}

    static CommandLine create(Terminal terminal) {
        return new CommandLine(new WorkCommand())
                .addSubcommand(new Put(terminal))
                .addSubcommand(new Remove(terminal))
                .addSubcommand(new ListAll(terminal))
                .addSubcommand(new Join(terminal));
    }

    private abstract static class OnGroup extends RecipeCommand {
        @CommandLine.Parameters(index = "0", paramLabel = "GROUP", description = "The group's name.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String name;

        OnGroup(Terminal terminal) {
            super(terminal);
        }

        final String path() {
            return "/work/" + encoded("group name", name);
        }
    }

    @CommandLine.Command(name = "put", description = "Add an item, or change its weight.")
    private static final class Put extends OnGroup {
        @CommandLine.Parameters(index = "1", paramLabel = "ITEM", description = "The item's name.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String item;

        @CommandLine.Option(
                names = "--weight",
                paramLabel = "N",
                defaultValue = "1",
                description = "The item's load, 1 to 1000000. Default: ${DEFAULT-VALUE}")
        private int weight;

        Put(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return print(
                    change("PUT", path() + "/items/" + encoded("work item", item) + "?weight=" + weight, NO_BODY), "");
        }
    }

    @CommandLine.Command(name = "remove", description = "Remove an item, if it exists.")
    private static final class Remove extends OnGroup {
        @CommandLine.Parameters(index = "1", paramLabel = "ITEM", description = "The item's name.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String item;

        Remove(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return print(change("DELETE", path() + "/items/" + encoded("work item", item), NO_BODY), "");
        }
    }

    @CommandLine.Command(name = "list", description = "List the items: name, weight, owning node and token.")
    private static final class ListAll extends OnGroup {
        ListAll(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return printRows(get(path()), "items", "item", "weight", "owner", "token");
        }
    }

    @CommandLine.Command(
            name = "join",
            description = "Run a worker on a node until Ctrl-C, and print each item that it starts or stops.")
    private static final class Join extends OnGroup {
        private static final Duration RENEW_EVERY = Duration.ofMillis(100);

        @CommandLine.Option(
                names = "--capacity",
                paramLabel = "N",
                defaultValue = "1",
                description = "This worker's share, relative to the others. Default: ${DEFAULT-VALUE}")
        private int capacity;

        @CommandLine.Option(
                names = "--ttl",
                paramLabel = "MS",
                defaultValue = "" + Ttl.DEFAULT_MILLIS,
                description =
                        "How long the node keeps the worker after this command was killed. Default: ${DEFAULT-VALUE}")
        private long ttlMillis;

        private Set<Map<?, ?>> owned = Set.of();

        Join(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            String join = path() + "/workers?capacity=" + capacity + "&ttl=" + ttlMillis;
            try (StopRequest stop = new StopRequest(Duration.ofSeconds(5))) {
                // A join is safe to repeat: a worker that is not renewed expires.
                Answer joined = successful(read(attempt("POST", join, NO_BODY, Duration.ZERO)));
                terminal.err().println("Joined at " + lastServer());
                String worker = path() + "/workers/" + joined.json().get("worker");
                try {
                    while (!stop.await(RENEW_EVERY) && !terminal.out().checkError()) {
                        show(send("PUT", worker).objects("items"));
                    }
                } finally {
                    show(List.of());
                }
                send("DELETE", worker);
            }
            return ExitStatus.DONE;
        }

        private Answer send(String method, String worker) throws InterruptedException {
            try {
                return successful(client().send(lastServer(), method, worker, NO_BODY, Duration.ofMillis(ttlMillis)));
            } catch (IOException _) {
                throw new CommandFailed(
                        ExitStatus.FAILED,
                        "Lost the worker: " + lastServer() + " does not answer. Its items move to the other workers");
            }
        }

        private void show(List<Map<?, ?>> items) {
            Set<Map<?, ?>> now = new LinkedHashSet<>(items);
            owned.stream().filter(item -> !now.contains(item)).forEach(item -> printEvent("stop", item));
            now.stream().filter(item -> !owned.contains(item)).forEach(item -> printEvent("start", item));
            owned = now;
        }

        private void printEvent(String event, Map<?, ?> item) {
            terminal.out()
                    .println(
                            json
                                    ? Json.write(Json.object(
                                            "event", event, "item", item.get("item"), "token", Json.large((Long)
                                                    item.get("token"))))
                                    : event + "\t" + row(item, "item", "token"));
        }
    }
}
