package io.zab.server.cli;

import io.zab.http.internal.json.Json;
import io.zab.server.program.Command;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.storage.Inspection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code verify} command. */
@CommandLine.Command(
        name = "verify",
        description = "Describe a stopped node's data directory and verify its checksums, without changing it."
                + " Exits with 4 if the directory is unusable, or with 1 if only data that the next start"
                + " does not need is corrupt.")
final class VerifyCommand extends Command {
    @CommandLine.Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "The node's data directory.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path data;

    VerifyCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        if (!Files.isDirectory(data)) {
            throw new CommandFailed(ExitStatus.DATA_UNUSABLE, data + " is not a directory");
        }
        Inspection found = Inspection.of(data);
        boolean incomplete = found.isIncomplete(data);
        Path database = found.database(data);
        terminal.out()
                .println(json ? Json.write(object(found, incomplete, database)) : text(found, incomplete, database));
        if (found.isUsable() && isMissing(database)) {
            throw new CommandFailed(
                    ExitStatus.DATA_UNUSABLE,
                    data + " cannot be used, because its database is missing. Bring back " + database
                            + ", or start the node with an empty directory while the other voters are healthy.");
        }
        if (!found.isSound() && found.isUsable()) {
            throw new CommandFailed(
                    ExitStatus.FAILED,
                    data + " is usable: the next start does not need the corrupt data (see CORRUPT above)."
                            + " Check the disk.");
        }
        if (!found.isSound()) {
            throw new CommandFailed(
                    ExitStatus.DATA_UNUSABLE,
                    data
                            + " cannot be used (see CORRUPT above). At its next start the node moves all files to"
                            + " the quarantine folder and recovers from the other nodes.");
        }
        return ExitStatus.DONE;
    }

    private static boolean isMissing(@Nullable Path database) {
        return database != null && !Files.isDirectory(database);
    }

    private String text(Inspection found, boolean incomplete, @Nullable Path database) {
        StringBuilder text = new StringBuilder(String.format(
                "%s belongs to peer %d of cluster %s, storage id %s%n"
                        + "accepted    epoch %d%s%n"
                        + "log         %d records in %d files, %s to %s, durable at least up to %s%n"
                        + "snapshots   %s%n",
                data,
                found.peer(),
                found.cluster(),
                found.storage(),
                found.promise().epoch(),
                found.promise().leader() == null
                        ? ""
                        : ", from peer " + found.promise().leader(),
                found.records(),
                found.segments(),
                found.first(),
                found.last(),
                found.bound(),
                found.snapshots().isEmpty()
                        ? "none"
                        : found.snapshots() + ", recovery starts from " + found.snapshot()));
        if (database != null) {
            text.append(
                            isMissing(database)
                                    ? "MISSING     the database " + database
                                    : "database    " + database + ", which only the application can check")
                    .append(System.lineSeparator());
        }
        found.quarantine()
                .forEach(folder -> text.append("quarantine  ").append(folder).append(System.lineSeparator()));
        found.notes().forEach(note -> text.append("note        ").append(note).append(System.lineSeparator()));
        if (incomplete) {
            text.append("INCOMPLETE  an observer has skipped data, so this directory cannot be salvaged")
                    .append(System.lineSeparator());
        }
        found.damages()
                .forEach(damage -> text.append("CORRUPT     ").append(damage).append(System.lineSeparator()));
        if (isMissing(database)) {
            return text.append("the directory is unusable").toString();
        }
        return text.append(
                        found.isSound()
                                ? "all checksums match"
                                : found.isUsable() ? "the directory is usable" : "the directory is unusable")
                .toString();
    }

    private static Map<String, @Nullable Object> object(Inspection found, boolean incomplete, @Nullable Path database) {
        return Json.object(
                "cluster",
                found.cluster(),
                "peer",
                found.peer(),
                "storage",
                found.storage(),
                "promise",
                found.promise().epoch(),
                "promisedTo",
                found.promise().leader() == null
                        ? null
                        : found.promise().leader().value(),
                "firstZxid",
                found.first(),
                "lastZxid",
                found.last(),
                "durableZxid",
                found.bound(),
                "records",
                found.records(),
                "segments",
                found.segments(),
                "snapshot",
                found.snapshots().isEmpty() ? null : found.snapshot(),
                "snapshots",
                found.snapshots(),
                "database",
                database == null ? null : database.toString(),
                "quarantine",
                found.quarantine(),
                "notes",
                found.notes(),
                "damages",
                found.damages(),
                "incomplete",
                incomplete,
                "sound",
                found.isSound(),
                "usable",
                found.isUsable() && !isMissing(database));
    }
}
