package io.zab.server.cli;

import io.zab.Backups;
import io.zab.Zxid;
import io.zab.recipes.Coordination;
import io.zab.server.kv.KvStore;
import io.zab.server.program.Command;
import io.zab.server.program.Terminal;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;

/** The {@code salvage} command. */
@CommandLine.Command(
        name = "salvage",
        description = "Write a backup from a stopped node's data directory, without changing the directory."
                + " After the loss of a majority, use the survivor for which verify shows the highest last zxid.")
final class SalvageCommand extends Command {
    @CommandLine.Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "The stopped node's data directory.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path data;

    @CommandLine.Option(
            names = "--out",
            required = true,
            paramLabel = "FILE",
            description = "The file to create. It must not exist.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path out;

    SalvageCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        Zxid zxid = Backups.salvage(
                nonEmpty("--data", data),
                new KvStore(),
                List.of(Coordination.create().mount()),
                nonEmpty("--out", out));
        return BackupCommand.printWritten(terminal, json, out, zxid);
    }
}
