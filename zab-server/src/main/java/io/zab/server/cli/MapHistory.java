package io.zab.server.cli;

import io.zab.Zxid;
import io.zab.codec.MapLayout;
import io.zab.http.internal.json.Json;
import io.zab.http.internal.records.EntryJson;
import io.zab.http.internal.records.InvalidEntryException;
import io.zab.runtime.backup.FolderBackup;
import io.zab.runtime.continuous.ClusterFiles;
import io.zab.runtime.continuous.Moment;
import io.zab.runtime.continuous.Period;
import io.zab.runtime.continuous.Position;
import io.zab.runtime.record.BackedUpRecord;
import io.zab.runtime.record.RecordImage;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.storage.Backup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** {@code zab map history}. It applies the copied log, so a command that has lost shows no change. */
@CommandLine.Command(
        name = "history",
        description =
                "List the changes of one entry in a cluster's continuous backups, oldest first: time, zxid, node and"
                        + " value. With --json, each is an object on a line of its own.")
final class MapHistory extends MapCommand.OnKey {
    @CommandLine.Option(
            names = "--from",
            required = true,
            paramLabel = "FOLDER",
            description = "The cluster's folder of backups. The record must fit this command's heap.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path from;

    @CommandLine.Mixin
    private final MomentOption at = new MomentOption();

    /** The value that the last line shows. Null means absent. */
    private byte @Nullable [] shown;

    MapHistory(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws IOException {
        MapName selected = MapName.ofMap(this, readable(name));
        Moment moment = at.moment(this);
        FolderBackup.requireFolder(nonEmpty("--from", from), "the history of an entry");
        ClusterFiles files = ClusterFiles.of(from);
        Period last = files.reach(moment);
        BackedUpRecord record = findRecord(files, last, selected);
        EntryJson map = EntryJson.find(record.maps(), String.valueOf(selected.map()));
        if (map == null) {
            throw failed(EntryJson.describeUnknown(record.maps(), String.valueOf(selected.map())));
        }
        try {
            byte[] bytes = map.parseKey("KEY", readable(key));
            List<Period> periods = files.periodsUpTo(last.end().zxid());
            for (Period period : periods) {
                print(files, period, record.id(), map.map().position(), bytes);
            }
            report(files, periods);
        } catch (InvalidEntryException e) {
            throw misused(Terminal.escapeControls(e.getMessage()));
        } catch (OutOfMemoryError _) {
            throw MapExport.tooLarge(record);
        }
        return ExitStatus.DONE;
    }

    private static BackedUpRecord findRecord(ClusterFiles files, Period period, MapName selected) throws IOException {
        try (Backup backup = new FolderBackup(files, period)) {
            List<BackedUpRecord> all = BackedUpRecord.allIn(backup);
            return all.stream()
                    .filter(record -> record.name().equals(selected.record()))
                    .findFirst()
                    .orElseThrow(() -> MapName.unknown(selected.toString(), MapExport.namesIn(all)));
        }
    }

    private static CommandFailed failed(String message) {
        return new CommandFailed(ExitStatus.FAILED, Terminal.escapeControls(message));
    }

    /** Each period has its own layout, in which the map may have another name, or be missing. */
    private void print(ClusterFiles files, Period period, int id, int position, byte[] keyBytes) throws IOException {
        try (Backup backup = new FolderBackup(files, period)) {
            for (BackedUpRecord record : BackedUpRecord.allIn(backup)) {
                for (MapLayout map : record.id() == id ? record.maps() : List.<MapLayout>of()) {
                    if (map.position() == position) {
                        print(backup, period.start(), record, new EntryJson(map), keyBytes);
                    }
                }
            }
        }
    }

    private void print(Backup backup, Position start, BackedUpRecord record, EntryJson map, byte[] keyBytes)
            throws IOException {
        record.replay(backup, (image, command) -> {
            RecordImage.Entry entry = image.find(map.map(), keyBytes);
            byte[] value = entry == null ? null : entry.value();
            if (!Arrays.equals(value, shown)) {
                shown = value;
                String text = value == null ? "null" : map.formatValue(value);
                if (command == null) {
                    printLine(start.time(), start.zxid(), null, text);
                } else {
                    printLine(
                            command.leaderTime(),
                            command.zxid(),
                            command.proposer().value(),
                            text);
                }
            }
        });
    }

    /** @param node null for the value in a full backup, whose change the files do not hold */
    private void printLine(@Nullable Instant time, Zxid zxid, @Nullable Integer node, String value) {
        String line;
        if (json) {
            String head = Json.write(Json.object("time", Objects.toString(time, null), "zxid", zxid, "node", node));
            line = head.substring(0, head.length() - 1) + ",\"value\":" + value + "}";
        } else {
            line = String.join(
                    "\t",
                    Objects.toString(time, "-"),
                    zxid.toString(),
                    node == null ? "backup" : "node " + node,
                    value);
        }
        terminal.out().writeBytes((line + "\n").getBytes(StandardCharsets.UTF_8));
        if (terminal.out().checkError()) {
            throw failed("Not all of the output could be written");
        }
    }

    private void report(ClusterFiles files, List<Period> periods) {
        files.damaged().values().forEach(note -> terminal.err().println(Terminal.escapeControls(note) + "."));
        terminal.err()
                .println("The history covers "
                        + periods.stream().map(Period::toString).collect(Collectors.joining("; "))
                        + (periods.size() > 1 ? ". The changes between these periods are missing." : "."));
    }
}
