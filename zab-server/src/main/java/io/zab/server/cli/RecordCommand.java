package io.zab.server.cli;

import io.zab.Backups;
import io.zab.StoredTransaction;
import io.zab.Zxid;
import io.zab.http.internal.json.Json;
import io.zab.server.program.Command;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.storage.disk.NewFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code record} command. */
@CommandLine.Command(
        name = "record",
        description = "List the transactions of a stopped node's log, or show one, without changing the directory."
                + " Mount 0 is an untyped state machine or the key-value store.")
final class RecordCommand extends Command {
    @CommandLine.Parameters(
            paramLabel = "ZXID",
            arity = "0..1",
            description =
                    "The position of the transaction to show, such as 7:1234."
                            + " Without it, each line has a transaction's zxid, time, proposer, mount, size and the start of its payload.")
    private @Nullable String zxid;

    @CommandLine.Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "The stopped node's data directory.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path data;

    @CommandLine.Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Write the payload to this new file, instead of printing it as escaped text.")
    private @Nullable Path out;

    @CommandLine.Option(names = "--from", paramLabel = "ZXID", description = "Begin the list at this position.")
    private @Nullable String from;

    @CommandLine.Option(names = "--to", paramLabel = "ZXID", description = "End the list at this position, inclusive.")
    private @Nullable String to;

    @CommandLine.Option(
            names = "--preview",
            paramLabel = "BYTES",
            defaultValue = "64",
            description = "List this many bytes of each payload (default: ${DEFAULT-VALUE}).")
    private int previewBytes;

    RecordCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws IOException {
        if (zxid == null) {
            list();
        } else {
            show(zxid);
        }
        return ExitStatus.DONE;
    }

    private void list() throws IOException {
        if (out != null) {
            throw misused("--out saves the payload of one transaction. Specify its ZXID");
        }
        Zxid first = from == null ? Zxid.NONE : position(from);
        Zxid last = to == null ? new Zxid(Long.MAX_VALUE) : position(to);
        if (first.isAfter(last)) {
            throw misused("--from " + first + " is after --to " + last + ". Swap them");
        }
        inRange("--preview", previewBytes, 0, Integer.MAX_VALUE);
        new TransactionList(terminal, json, first, last, previewBytes).print(nonEmpty("--data", data));
    }

    private void show(String wanted) throws IOException {
        if (from != null || to != null || givenOptions().contains("--preview")) {
            throw misused("--from, --to and --preview apply only to a list. Leave out either them or the ZXID");
        }
        StoredTransaction stored = Backups.readRecord(nonEmpty("--data", data), position(wanted));
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("zxid", stored.transaction().zxid());
        fields.put("mount", stored.mount());
        fields.put("proposer", stored.transaction().proposer().value());
        fields.put("time", stored.transaction().leaderTime().toString());
        fields.put("bytes", stored.transaction().payload().limit());
        if (out == null) {
            fields.put("payload", stored.payloadText());
        } else {
            save(stored.payload(), nonEmpty("--out", out));
        }
        if (json) {
            terminal.out().println(Json.write(fields));
        } else {
            fields.forEach((name, value) -> terminal.out().println(name + ": " + value));
        }
    }

    private Zxid position(String text) {
        try {
            return Zxid.parse(text);
        } catch (IllegalArgumentException e) {
            throw misused(String.valueOf(e.getMessage()));
        }
    }

    private void save(byte[] payload, Path target) throws IOException {
        Path parent = target.toAbsolutePath().getParent();
        if (parent != null && Files.isDirectory(parent) && parent.toRealPath().startsWith(data.toRealPath())) {
            throw misused("--out " + target + " is inside the data directory. Choose a file elsewhere");
        }
        try (NewFile file = NewFile.create(target)) {
            Files.write(file.temporary(), payload);
            file.publish();
        }
    }
}
