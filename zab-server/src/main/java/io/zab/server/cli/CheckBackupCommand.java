package io.zab.server.cli;

import io.zab.Backups;
import io.zab.Zxid;
import io.zab.server.json.Json;
import io.zab.server.program.Command;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine;

/** The {@code check-backup} command. */
@CommandLine.Command(
        name = "check-backup",
        description = "Verify all checksums of a backup file and print its zxid, without changing it."
                + " Exits with 1 if the file cannot be restored.")
final class CheckBackupCommand extends Command {
    @CommandLine.Option(names = "--from", required = true, paramLabel = "FILE", description = "The backup.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path from;

    CheckBackupCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws IOException {
        Zxid zxid = Backups.verify(nonEmpty("--from", from));
        long bytes = Files.size(from);
        terminal.out()
                .println(
                        json
                                ? Json.write(Json.object("zxid", zxid, "file", from.toString(), "bytes", bytes))
                                : from + " is intact: the state up to " + zxid + ", " + bytes + " bytes");
        return ExitStatus.DONE;
    }
}
