package io.zab.server.cli;

import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code status} command. */
@CommandLine.Command(
        name = "status",
        description = "Print one node's view of the cluster: role, leader, epoch, zxids, peers and recent role changes."
                + " Needs no quorum.")
final class StatusCommand extends ClientCommand {
    StatusCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        Answer answer = expect(readOnce((client, server, timeout) -> client.get(server, "/status", timeout)));
        if (json) {
            terminal.out().println(answer.text().trim());
        } else {
            print(terminal.out(), answer.json());
        }
        return ExitStatus.DONE;
    }

    private static void print(PrintStream out, Map<String, @Nullable Object> status) {
        out.printf("node %s of cluster %s: %s", status.get("id"), status.get("cluster"), status.get("role"));
        Object leader = status.get("leader");
        out.println(leader == null ? ", no leader known" : ", leader " + leader + ", epoch " + status.get("epoch"));
        printIfPresent(out, "cluster id ", status.get("clusterId"), System.lineSeparator());
        String missing = String.valueOf(status.get("missing"));
        out.println("ready      " + (Boolean.TRUE.equals(status.get("ready")) ? "yes" : "no: " + missing));
        printIfPresent(out, "quorum     no: ", QuorumProbe.shortage(status), System.lineSeparator());
        out.printf(
                "zxids      logged %s, durable %s, committed %s, applied %s%n",
                status.get("lastZxid"),
                status.get("durableZxid"),
                status.get("committedZxid"),
                status.get("appliedZxid"));
        out.printf(
                "requests   %s outstanding, %s bytes%n",
                status.get("outstandingRequests"), status.get("outstandingBytes"));
        Map<?, ?> members = status.get("members") instanceof Map<?, ?> reported ? reported : Map.of();
        if (members.get("level") instanceof Long level && level > 1) {
            MembersCommand.printMembers(out, members, status.get("id"));
        }
        if (MembersCommand.isObserver(members, status.get("id"))) {
            out.println("voting     no: the node is an observer");
        } else if (Boolean.FALSE.equals(status.get("counts"))) {
            out.println("voting     no: the node is a learner until the leader registers its data directory");
        }
        printIfPresent(out, "state      ", status.get("incomplete"), System.lineSeparator());
        if (status.get("pendingUpgrade") instanceof List<?> steps) {
            steps.forEach(step -> out.println("upgrade    " + Terminal.escapeControls(String.valueOf(step))));
        }
        if (status.get("replicas") instanceof Map<?, ?> replicas) {
            out.println("replicas   " + Terminal.escapeControls(String.valueOf(replicas.get("summary"))));
        }
        if (status.get("quarantine") != null) {
            out.println(
                    "quarantine earlier files were moved to " + status.get("quarantine") + " in the data directory");
        }
        if (status.get("storageProblem") instanceof String problem) {
            out.println("writes     rejected: " + Terminal.escapeControls(problem));
        }
        if (status.get("failure") != null) {
            out.println("failure    " + status.get("failure"));
        }
        if (status.get("security") instanceof Map<?, ?> security) {
            printSecurity(out, security);
        }
        if (status.get("api") instanceof Map<?, ?> api) {
            printApi(out, api);
        }
        for (Map<?, ?> peer : list(status.get("peers"))) {
            out.printf(
                    "peer %-5s %s",
                    peer.get("id"), Boolean.TRUE.equals(peer.get("connected")) ? "connected" : "not connected");
            printIfPresent(out, ", last contact ", peer.get("lastContactMillis"), " ms ago");
            printIfPresent(out, ", acknowledged ", peer.get("acknowledged"), "");
            if (peer.get("trouble") instanceof String trouble) {
                out.print(": " + trouble);
            }
            out.println(Boolean.FALSE.equals(peer.get("counts")) ? " (learner, not voting)" : "");
        }
        for (Map<?, ?> change : list(status.get("roleChanges"))) {
            out.printf(
                    "%s %s -> %s, %s%s, last %s %s%n",
                    change.get("at"),
                    change.get("from"),
                    change.get("to"),
                    change.get("reason"),
                    change.get("epoch") instanceof Number epoch && epoch.longValue() != 0 ? ", epoch " + epoch : "",
                    change.get("lastZxid"),
                    String.valueOf(change.get("detail")));
        }
    }

    private static void printSecurity(PrintStream out, Map<?, ?> security) {
        if (!Boolean.TRUE.equals(security.get("tlsEnabled"))) {
            out.println("links      plaintext: neither encrypted nor authenticated");
            return;
        }
        if (!Boolean.TRUE.equals(security.get("plaintextAllowed"))) {
            out.print("links      TLS only");
        } else if (security.get("plaintextLinks") instanceof List<?> peers && !peers.isEmpty()) {
            out.print("links      TLS, plaintext allowed, plaintext links to " + peers);
        } else {
            out.print("links      TLS, plaintext allowed, no plaintext links");
        }
        printIfPresent(out, "; certificate expires ", security.get("certificateExpiry"), "");
        out.println();
        printIfPresent(out, "keys       not reloaded: ", security.get("lastReloadError"), System.lineSeparator());
    }

    private static void printApi(PrintStream out, Map<?, ?> api) {
        out.print("api        " + (Boolean.TRUE.equals(api.get("httpsEnabled")) ? "HTTPS" : "plain HTTP")
                + (Boolean.TRUE.equals(api.get("tokensRequired")) ? ", tokens required" : ", no tokens"));
        printIfPresent(out, "; certificate expires ", api.get("certificateExpiry"), "");
        out.println();
        printIfPresent(out, "api files  ", api.get("lastReloadError"), System.lineSeparator());
    }

    private static void printIfPresent(PrintStream out, String before, @Nullable Object value, String after) {
        if (value != null) {
            out.print(before + value + after);
        }
    }

    private static List<Map<?, ?>> list(@Nullable Object value) {
        return value instanceof List<?> list
                ? list.stream().<Map<?, ?>>map(element -> (Map<?, ?>) element).toList()
                : List.of();
    }
}
