package io.zab.server.cli;

import io.zab.server.client.NodeClient.Answer;
import io.zab.server.kv.KvCommand;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code put KEY VALUE} command. */
@CommandLine.Command(name = "put", description = "Set a key. Prints the zxid of the change.")
final class PutCommand extends ClientCommand {
    @CommandLine.Parameters(index = "0", paramLabel = "KEY", description = "1 to 512 bytes of UTF-8.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String key;

    @CommandLine.Parameters(
            index = "1",
            paramLabel = "VALUE",
            description = "Up to 1 MiB. Use - to read it from stdin.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String value;

    @CommandLine.Option(
            names = "--if-match",
            paramLabel = "ZXID",
            description = "Write only if the key was last changed at this zxid.")
    private @Nullable String ifMatch;

    @CommandLine.Option(names = "--if-absent", description = "Write only if the key does not exist.")
    private boolean ifAbsent;

    PutCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        if (ifMatch != null && ifAbsent) {
            throw misused("--if-match and --if-absent cannot be combined; use one of them");
        }
        String[] headers = ifMatch != null
                ? new String[] {"If-Match", ifMatch}
                : ifAbsent ? new String[] {"If-None-Match", "*"} : new String[0];
        String checked = checked(key);
        byte[] bytes = value(value, KvCommand.VALUE_BYTES_MAX);
        Answer answer =
                expect(write((client, server, timeout) -> client.put(server, checked, bytes, timeout, headers)));
        terminal.out().println(json ? answer.text().trim() : answer.json().get("zxid"));
        return ExitStatus.DONE;
    }
}
