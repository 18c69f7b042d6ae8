package io.zab.server.cli;

import io.zab.codec.MapLayout;
import io.zab.http.internal.http.Keys;
import io.zab.http.internal.json.JsonReader;
import io.zab.http.internal.records.EntryJson;
import io.zab.http.internal.records.ExportLines;
import io.zab.http.internal.records.InvalidEntryException;
import io.zab.http.internal.records.RecordRoutes;
import io.zab.runtime.backup.BackupSource;
import io.zab.runtime.backup.FolderBackup;
import io.zab.runtime.continuous.Moment;
import io.zab.runtime.record.BackedUpRecord;
import io.zab.runtime.record.RecordImage;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.storage.Backup;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** {@code zab map export}. */
@CommandLine.Command(
        name = "export",
        description = "Print one state of a record or a map as JSON lines, from a running node or from a backup.")
final class MapExport extends RecipeCommand {
    private static final String INCOMPLETE = "The export is incomplete. ";

    @CommandLine.Mixin
    private final MapName.Argument name = new MapName.Argument();

    @CommandLine.Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Only the keys of a map that begin with this text, or that have these first components, as"
                    + " in {\"tenant\":\"t7\"}.")
    private @Nullable String prefix;

    @CommandLine.Option(
            names = "--from",
            paramLabel = "PATH",
            description =
                    "Read this backup, or this cluster's folder of backups, instead of a node. The record must fit this command's heap.")
    private @Nullable Path from;

    @CommandLine.Mixin
    private final MomentOption at = new MomentOption();

    MapExport(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws IOException, InterruptedException {
        Moment moment = at.moment(this);
        if (from == null) {
            if (!(moment instanceof Moment.End)) {
                throw misused(
                        "A node has only the present state. With --at, give --from the cluster's folder of backups");
            }
            exportFromNode();
        } else {
            try (BackupSource source = BackupSource.open(nonEmpty("--from", from), moment)) {
                source.notes().forEach(note -> terminal.err().println(Terminal.escapeControls(note) + "."));
                if (FolderBackup.isFolder(from)) {
                    terminal.err().println("The export has the state up to " + source.end() + ".");
                }
                exportFrom(source.backup());
            }
        }
        return ExitStatus.DONE;
    }

    private @Nullable String prefixOf(MapName selected) {
        if (prefix != null && selected.map() == null) {
            throw misused("--prefix selects the keys of one map. Name it, as in " + selected + ".MAP");
        }
        return prefix == null ? null : readable(prefix);
    }

    private void exportFromNode() throws InterruptedException {
        MapName selected = name.resolve(this, get(RecordRoutes.PATH));
        String path = selected.path()
                + (prefixOf(selected) instanceof String start ? "prefix=" + Keys.encode(start) + "&" : "");
        Output output = new Output();
        MapCommand.accepted(read((http, server, timeout) -> {
            try (OutputStream out = new BufferedOutputStream(output, 64 << 10)) {
                return http.stream(server, path + "timeout=" + timeout.toMillis(), out, timeout);
            } catch (IOException e) {
                // Another attempt would print another state after this one's start.
                if (output.begun) {
                    throw new CommandFailed(ExitStatus.FAILED, INCOMPLETE + output.explain(e));
                }
                throw e;
            }
        }));
    }

    private void exportFrom(Backup backup) throws IOException {
        List<BackedUpRecord> records = BackedUpRecord.allIn(backup);
        MapName selected = name.resolve(this, namesIn(records));
        BackedUpRecord record = records.stream()
                .filter(each -> each.name().equals(selected.record()))
                .findFirst()
                .orElseThrow();
        List<MapLayout> maps = record.maps().stream()
                .filter(map -> selected.map() == null || map.name().equals(selected.map()))
                .toList();
        try {
            MapLayout.Prefix keys = prefixOf(selected) instanceof String start
                    ? new EntryJson(maps.getFirst()).parsePrefix(start)
                    : MapLayout.Prefix.NONE;
            print(record.load(backup), maps, keys);
        } catch (InvalidEntryException e) {
            throw misused(Terminal.escapeControls(e.getMessage()));
        } catch (OutOfMemoryError _) {
            throw tooLarge(record);
        }
    }

    /** Returns the names of each record's maps. */
    static Map<String, List<String>> namesIn(List<BackedUpRecord> records) {
        Map<String, List<String>> known = new LinkedHashMap<>();
        for (BackedUpRecord record : records) {
            known.put(record.name(), record.maps().stream().map(MapLayout::name).toList());
        }
        return known;
    }

    static CommandFailed tooLarge(BackedUpRecord record) {
        long heapMib = Runtime.getRuntime().maxMemory() >> 20;
        return new CommandFailed(
                ExitStatus.FAILED,
                "The record " + record.name() + " does not fit this command's heap of " + heapMib
                        + " MiB. Give it as much as a node has, as in ZAB_JAVA_OPTS=-Xmx" + 4 * heapMib + "m");
    }

    private void print(RecordImage image, List<MapLayout> maps, MapLayout.Prefix keys) {
        Output output = new Output();
        try {
            for (ExportLines lines = new ExportLines(image, maps, keys); lines.hasNext(); ) {
                output.write(lines.next());
            }
        } catch (IOException | UncheckedIOException e) {
            throw new CommandFailed(
                    ExitStatus.FAILED, INCOMPLETE + Terminal.escapeControls(String.valueOf(e.getMessage())));
        }
    }

    /** Stdout, which fails once its reader has gone. */
    private final class Output extends OutputStream {
        private static final int TAIL_BYTES = 4 << 10;

        private volatile boolean begun;
        private volatile String tail = "";

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            begun = true;
            int kept = Math.min(length, TAIL_BYTES);
            tail = (kept < TAIL_BYTES ? tail : "")
                    + new String(bytes, offset + length - kept, kept, StandardCharsets.UTF_8);
            terminal.out().write(bytes, offset, length);
            if (terminal.out().checkError()) {
                throw new IOException("Not all of the output could be written");
            }
        }

        /** A node that cannot show an entry says so in a last line. */
        String explain(IOException failure) {
            String last = tail.lines().reduce("", (_, later) -> later);
            if (last.startsWith("{\"error\":") && last.endsWith("}")) {
                return Terminal.escapeControls(
                        String.valueOf(JsonReader.parseObject(last).get("error")));
            }
            return terminal.out().checkError()
                    ? "Not all of the output could be written"
                    : "It ended early (" + failure.getMessage() + "). A node also ends one whose reader has paused for"
                            + " 30 s, so save it in a file first";
        }
    }
}
