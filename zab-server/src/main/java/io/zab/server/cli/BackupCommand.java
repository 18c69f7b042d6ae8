package io.zab.server.cli;

import io.zab.Backups;
import io.zab.Zxid;
import io.zab.http.internal.admin.BackupRoute;
import io.zab.http.internal.json.Json;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.storage.disk.NewFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine;

/** The {@code backup} command. */
@CommandLine.Command(
        name = "backup",
        description =
                "Download a backup of the store and the recipes from a running node. Without a token, the node must be on this machine."
                        + " It holds every write that was acknowledged before. Each server is tried once.",
        defaultValueProvider = ClientCommand.LongerTimeout.class)
final class BackupCommand extends ClientCommand {
    @CommandLine.Option(
            names = "--out",
            required = true,
            paramLabel = "FILE",
            description = "The file to create. It must not exist.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path out;

    BackupCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        try (NewFile file = NewFile.create(nonEmpty("--out", out))) {
            awaitQuorum();
            expect(readOnce((http, server, timeout) -> http.download(
                    server, BackupRoute.PATH + "?timeout=" + timeout.toMillis(), file.temporary(), timeout)));
            Zxid zxid = Backups.verify(file.temporary());
            file.publish();
            return printWritten(terminal, json, out, zxid);
        }
    }

    /** Prints the result of {@code backup} or {@code salvage}. */
    static int printWritten(Terminal terminal, boolean json, Path file, Zxid zxid) throws IOException {
        long bytes = Files.size(file);
        terminal.out()
                .println(
                        json
                                ? Json.write(Json.object("zxid", zxid, "file", file.toString(), "bytes", bytes))
                                : "wrote " + file + ": the state up to " + zxid + ", " + bytes + " bytes");
        return ExitStatus.DONE;
    }
}
