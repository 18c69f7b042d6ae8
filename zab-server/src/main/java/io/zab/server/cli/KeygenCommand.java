package io.zab.server.cli;

import io.zab.http.internal.json.Json;
import io.zab.server.program.Command;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.transport.netty.Tls;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine;

/** The {@code keygen} command. */
@CommandLine.Command(
        name = "keygen",
        description = "Create a key file that encrypts and authenticates the links of one cluster."
                + " Give every node a copy with: node --shared-key FILE")
final class KeygenCommand extends Command {
    @CommandLine.Option(
            names = "--out",
            required = true,
            paramLabel = "FILE",
            description = "The file to create, readable only by its owner. An existing file is never overwritten.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path out;

    KeygenCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() {
        if (out.toString().isEmpty()) {
            throw misused("--out is empty; specify a file");
        }
        try {
            Tls.createSharedKey(out);
        } catch (IOException e) {
            throw new CommandFailed(ExitStatus.FAILED, "Cannot create the key: " + e.getMessage());
        }
        terminal.out()
                .println(
                        json
                                ? Json.write(Json.object("file", out.toString()))
                                : "Wrote " + out
                                        + ". Keep it secret, and pass it to every node with --shared-key or the setting zab.tls.shared-key.");
        return ExitStatus.DONE;
    }
}
