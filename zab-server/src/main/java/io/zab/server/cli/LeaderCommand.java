package io.zab.server.cli;

import io.zab.server.client.NodeClient;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Base class of the commands that look for the leader among the servers. Nodes know no HTTP address but their own. */
abstract class LeaderCommand extends ClientCommand {
    /** The last answer of each server. */
    private final Map<URI, Answer> answers = new HashMap<>();

    LeaderCommand(Terminal terminal) {
        super(terminal);
    }

    /**
     * Sends a POST request to each server until one accepts it.
     *
     * @param path the path and a query, which may be empty, with its question mark
     * @param refusal says what has not happened, if the leader is none of the servers
     * @param advice says what to do if the outcome is unknown
     */
    final Answer postToLeader(String path, String refusal, String advice) throws InterruptedException {
        return write((http, server, timeout) -> {
            answers.remove(server);
            Answer answer = post(http, server, path, timeout, advice);
            answers.put(server, answer);
            requireLeaderAmongServers(answer.json().get("leader"), refusal);
            return answer;
        });
    }

    private static Answer post(NodeClient http, URI server, String path, Duration timeout, String advice)
            throws IOException, InterruptedException {
        try {
            return http.send(server, "POST", path + "&timeout=" + timeout.toMillis(), new byte[0], timeout);
        } catch (NodeClient.NotConnectedException e) {
            throw e;
        } catch (IOException e) {
            // Exit code 1 would tell a script that nothing has changed.
            throw new CommandFailed(
                    ExitStatus.NO_QUORUM,
                    server + ": no answer (" + e + "), so the outcome is unknown. " + advice + System.lineSeparator()
                            + CHECK_PORT);
        }
    }

    /** Fails without waiting for the timeout if all servers name the same leader, and it is none of them. */
    private void requireLeaderAmongServers(@Nullable Object leader, String refusal) {
        if (leader != null
                && answers.keySet().containsAll(uris())
                && answers.values().stream()
                        .allMatch(answer -> answer.status() == MISDIRECTED
                                && leader.equals(answer.json().get("leader")))) {
            throw new CommandFailed(
                    ExitStatus.FAILED,
                    refusal + ", and the leader is node " + leader + ". "
                            + (client().hasToken()
                                    ? "Add that node's address to --server"
                                    : "Run this command on that node's machine, with its HTTP port in --server"));
        }
    }
}
