package io.zab.server.cli;

import io.zab.http.internal.http.Keys;
import io.zab.http.internal.json.Json;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.util.Base64;
import picocli.CommandLine;

/** The {@code get KEY} command. */
@CommandLine.Command(
        name = "get",
        description = "Print the value of a key, using a linearizable read. Exits with 1 if the key does not exist.")
final class GetCommand extends ClientCommand {
    @CommandLine.Parameters(paramLabel = "KEY", description = "1 to 512 bytes of UTF-8.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String key;

    @CommandLine.Option(
            names = "--local",
            description =
                    "Read the node's local state. It may be stale, and needs no quorum once the node has caught up.")
    private boolean local;

    @CommandLine.Option(names = "--raw", description = "Print the value's bytes without a trailing newline.")
    private boolean raw;

    GetCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        String path = "/kv/" + Keys.encode(checked(key)) + "?local=" + local + "&timeout=";
        Answer answer =
                expect(read((client, server, timeout) -> client.get(server, path + timeout.toMillis(), timeout)));
        if (json) {
            terminal.out()
                    .println(Json.write(Json.object(
                            "key", key,
                            "zxid", answer.etag(),
                            "value", answer.text(),
                            "base64", Base64.getEncoder().encodeToString(answer.body()))));
        } else {
            terminal.out().write(answer.body(), 0, answer.body().length);
            if (!raw) {
                terminal.out().println();
            }
        }
        return ExitStatus.DONE;
    }
}
