package io.zab.server.cli;

import io.zab.http.internal.admin.LeaderRoute;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code transfer} command. */
@CommandLine.Command(
        name = "transfer",
        description = "Transfer the leadership to another voter, without an election. The leader must be among the"
                + " servers.",
        footer = {"", "Example:", "  transfer --to 2 --server 8081,8082,8083"},
        defaultValueProvider = ClientCommand.LongerTimeout.class)
final class TransferCommand extends LeaderCommand {
    @CommandLine.Option(
            names = "--to",
            paramLabel = "ID",
            description = "The voter that should lead. Default: the leader chooses the most suitable one")
    private @Nullable String to;

    TransferCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        Answer answer = postToLeader(
                LeaderRoute.PATH + "?" + query(),
                "The leadership was not transferred: only the leader can transfer it (a service without the operator's"
                        + " port calls ZabNode.transferLeadership)",
                "The members command shows the leader");
        Object leader = expect(answer).json().get("leader");
        Object previous = answer.json().get("previousLeader");
        if (json) {
            terminal.out().println(answer.text().trim());
        } else if (Objects.equals(leader, previous)) {
            terminal.out().println("node " + leader + " is the leader already");
        } else {
            terminal.out()
                    .println("node " + previous + " transferred the leadership to "
                            + (leader == null ? "another voter" : "node " + leader));
        }
        return ExitStatus.DONE;
    }

    private String query() {
        try {
            return to == null ? "" : "to=" + LeaderRoute.parseTarget("--to", to).value();
        } catch (IllegalArgumentException e) {
            throw misused(Terminal.escape(e.getMessage()));
        }
    }
}
