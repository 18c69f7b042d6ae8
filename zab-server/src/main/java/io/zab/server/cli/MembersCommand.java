package io.zab.server.cli;

import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.http.internal.admin.MembersRoute;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.OptionNames;
import io.zab.server.program.Terminal;
import java.io.PrintStream;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code members} command. */
@CommandLine.Command(
        name = "members",
        description = "List the voters and observers as one node sees them, or change the voters."
                + " Without a token, run a change on a node's machine. It is safe to repeat.",
        footer = {"", "Example (replace node 1 with node 4):", "  members --add 4 --remove 1 --server 8081,8082,8083"},
        defaultValueProvider = ClientCommand.LongerTimeout.class)
final class MembersCommand extends LeaderCommand {
    @CommandLine.Option(
            names = "--add",
            paramLabel = "ID,...",
            description = "Make these nodes voters. Start them first, with the current and the new"
                    + " voters in --peers. The command waits until they have caught up.")
    private List<String> add = List.of();

    @CommandLine.Option(
            names = "--remove",
            paramLabel = "ID,...",
            description = "Make these voters observers. Stop them after the command has succeeded.")
    private List<String> remove = List.of();

    @CommandLine.Option(
            names = "--settings-updated",
            description = "Confirm that every voter will have all new voters in --peers at its next start.")
    private boolean settingsUpdated;

    MembersCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        boolean changes = !add.isEmpty() || !remove.isEmpty();
        if (settingsUpdated && !changes) {
            throw misused("--settings-updated needs --add or --remove");
        }
        VoterChange change = parseChange();
        Answer answer = changes
                ? send(change)
                : readOnce((http, server, timeout) -> http.get(server, MembersRoute.PATH, timeout));
        if (answer.status() == 409) {
            throw new CommandFailed(ExitStatus.FAILED, OptionNames.translate(answer.error()));
        }
        expect(answer);
        if (json) {
            terminal.out().println(answer.text().trim());
        } else {
            print(terminal.out(), answer.json(), change);
        }
        return ExitStatus.DONE;
    }

    private VoterChange parseChange() {
        try {
            return VoterChange.create().add(ids("--add", add)).remove(ids("--remove", remove));
        } catch (IllegalArgumentException e) {
            throw misused(Terminal.escape(String.valueOf(e.getMessage())));
        }
    }

    private static int[] ids(String option, List<String> values) {
        return values.isEmpty() ? new int[0] : MembersRoute.parseIds(option, String.join(",", values));
    }

    private Answer send(VoterChange change) throws InterruptedException {
        String path = MembersRoute.PATH + "?settingsUpdated=" + settingsUpdated + parameter("add", change.added())
                + parameter("remove", change.removed());
        return postToLeader(
                path,
                "The voters were not changed: the leader runs a version to which other nodes cannot pass a change",
                "Keep the old and the new voters running. Repeat the command, which is safe");
    }

    private static String parameter(String name, Collection<PeerId> ids) {
        return ids.isEmpty() ? "" : "&" + name + "=" + join(ids);
    }

    private static void print(PrintStream out, Map<String, @Nullable Object> view, VoterChange change) {
        List<?> alreadyVoters = view.get("alreadyVoters") instanceof List<?> ids ? ids : List.of();
        List<?> notVoters = view.get("notVoters") instanceof List<?> ids ? ids : List.of();
        int added = change.added().size() - alreadyVoters.size();
        int removed = change.removed().size() - notVoters.size();
        if (change.added().isEmpty() && change.removed().isEmpty()) {
            out.println("cluster " + view.get("cluster") + ", as node " + view.get("id") + " sees it"
                    + (Boolean.TRUE.equals(view.get("ready"))
                            ? ""
                            : " (the node is not ready, so this may be outdated)"));
        } else {
            out.println("cluster " + view.get("cluster")
                    + (added + removed == 0 ? ": nothing was changed" : ": the change is complete"));
        }
        notVoters.forEach(
                id -> out.println("Node " + id + " is not a voter, so there was nothing to remove. Check the id."));
        alreadyVoters.forEach(id -> out.println("Node " + id + " was a voter already."));
        if (view.get("clusterId") != null) {
            out.println("cluster id " + view.get("clusterId"));
        }
        // A leader that has removed itself may answer when it knows no leader any more.
        String leader = String.valueOf(view.get("leader") == null ? view.get("id") : view.get("leader"));
        boolean leaves = change.removed().stream().anyMatch(id -> id.toString().equals(leader));
        out.println("leader     "
                + (leaves
                        ? "node " + leader + " is transferring its leadership to a voter"
                        : Objects.toString(view.get("leader"), "unknown")));
        printMembers(out, view, view.get("id"));
        if (view.get("addresses") instanceof Map<?, ?> addresses) {
            addresses.forEach(
                    (id, address) -> out.printf("node %-5s %s%n", id, Terminal.escape(String.valueOf(address))));
        }
        if (added + removed > 0) {
            out.println("List the voters in zab.peers (--peers) for the next start of every node.");
        }
        if (removed > 0) {
            out.println(
                    "Stop each removed node for good, or restart it with zab.observer=true (--observer), that list and an empty directory.");
        }
    }

    /** Prints the members, as the node with the id {@code self} has reported them. */
    static void printMembers(PrintStream out, Map<?, ?> members, @Nullable Object self) {
        out.println("voters     " + join(members.get("voters")));
        if (members.get("pendingVoters") instanceof List<?> pending && !pending.isEmpty()) {
            out.println("pending    " + join(pending) + ": keep the old and the new voters running");
        }
        out.println("observers  " + join(members.get("observers"))
                + (isObserver(members, self) ? " (a voter may know more)" : ""));
        boolean fixed = Long.valueOf(1).equals(members.get("level"));
        out.println("level      " + members.get("level")
                + (fixed ? ": fixed voters, which allow no observers or voter changes" : ""));
    }

    static boolean isObserver(Map<?, ?> members, @Nullable Object id) {
        return members.get("observers") instanceof List<?> observers && observers.contains(id);
    }

    private static String join(@Nullable Object ids) {
        return ids instanceof Collection<?> all && !all.isEmpty()
                ? all.stream().map(String::valueOf).collect(Collectors.joining(","))
                : "none";
    }
}
