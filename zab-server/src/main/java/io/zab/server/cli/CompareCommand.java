package io.zab.server.cli;

import io.zab.http.internal.admin.ReplicasRoute;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import picocli.CommandLine;

/** The {@code compare} command. */
@CommandLine.Command(
        name = "compare",
        description = "Compare the states of all nodes at one log position. Exits with 1 if they differ.",
        defaultValueProvider = ClientCommand.LongerTimeout.class)
class CompareCommand extends ClientCommand {
    CompareCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        return post(ReplicasRoute.COMPARE + "?", "").objects("differences").isEmpty()
                ? ExitStatus.DONE
                : ExitStatus.FAILED;
    }

    /** Sends a request that returns a summary, and prints that after the prefix. */
    final Answer post(String target, String prefix) throws InterruptedException {
        return post(target, prefix, "summary");
    }

    final Answer post(String target, String prefix, String field) throws InterruptedException {
        Answer answer = write((client, server, timeout) ->
                client.send(server, "POST", target + "timeout=" + timeout.toMillis(), new byte[0], timeout));
        Object summary = expect(answer).json().get(field);
        terminal.out().println(json ? answer.text().trim() : Terminal.escapeControls(prefix + summary));
        return answer;
    }
}
