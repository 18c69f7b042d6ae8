package io.zab.server.cli;

import io.zab.http.internal.http.Keys;
import io.zab.http.internal.json.Json;
import io.zab.http.internal.records.EntryJson;
import io.zab.http.internal.records.InvalidEntryException;
import io.zab.http.internal.records.RecordRoutes;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.CommandGroup;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code map} command and its subcommands. */
@CommandLine.Command(
        name = "map",
        description = "Read, correct, export and import the entries of a record, as JSON, and list their changes.")
final class MapCommand extends CommandGroup {
    private MapCommand() {}

    static CommandLine create(Terminal terminal) {
        return new CommandLine(new MapCommand())
                .addSubcommand(new ListAll(terminal))
                .addSubcommand(new Get(terminal))
                .addSubcommand(new Put(terminal))
                .addSubcommand(new Delete(terminal))
                .addSubcommand(new MapExport(terminal))
                .addSubcommand(new MapImport(terminal))
                .addSubcommand(new MapHistory(terminal));
    }

    /** Fails the command unless the status is 200. The error may quote a key or value. */
    static Answer accepted(Answer answer) {
        if (answer.status() != 200) {
            throw new CommandFailed(statusOf(answer), errorOf(answer));
        }
        return answer;
    }

    static int statusOf(Answer refusal) {
        return refusal.status() == 400 || refusal.status() == 413 ? ExitStatus.MISUSED : ExitStatus.FAILED;
    }

    /** Omits the position of the change, which the command chose. */
    static String errorOf(Answer answer) {
        return Terminal.escapeControls(answer.error().replaceFirst("^\\[\\d+](\\.|: )", ""));
    }

    @CommandLine.Command(
            name = "list",
            description = "List the maps of all records: name, entries, bytes, conflicts at this node, and types.")
    private static final class ListAll extends RecipeCommand {
        ListAll(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws InterruptedException {
            Answer answer = get(RecordRoutes.PATH);
            List<Map<?, ?>> rows = new ArrayList<>();
            for (Map<?, ?> record : answer.objects("records")) {
                for (Map<?, ?> map : MapName.mapsOf(record)) {
                    rows.add(Json.object(
                            "name", record.get("name") + "." + map.get("name"),
                            "entries", map.get("entries"),
                            "bytes", map.get("bytes"),
                            "conflicts", map.get("conflicts"),
                            "key", map.get("key"),
                            "value", map.get("value")));
                }
            }
            if (!json) {
                new Table(terminal, "name", "entries", "bytes", "conflicts", "key", "value").print(rows);
            }
            return print(answer, "");
        }
    }

    abstract static class OnKey extends RecipeCommand {
        @CommandLine.Parameters(index = "0", paramLabel = "RECORD.MAP", description = "A name from zab map list.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        String name;

        @CommandLine.Parameters(
                index = "1",
                paramLabel = "KEY",
                description = "A string, UUID, time or constant as it is, and any other key as JSON.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        String key;

        OnKey(Terminal terminal) {
            super(terminal);
        }
    }

    @CommandLine.Command(name = "get", description = "Print a value. Exits with 1 if the key does not exist.")
    private static final class Get extends OnKey {
        Get(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws InterruptedException {
            MapName map = MapName.ofMap(this, readable(name));
            String path = map.recordPath() + "/" + Keys.encode(String.valueOf(map.map())) + "?key="
                    + Keys.encode(readable(key));
            Answer answer = accepted(understood(read(attempt("GET", path, NO_BODY, Duration.ZERO))));
            return print(answer, Terminal.escapeControls(EntryJson.valueIn(answer.text())));
        }
    }

    private abstract static class KeyChange extends OnKey {
        @CommandLine.Option(
                names = "--expect",
                paramLabel = "JSON",
                description = "Change the key only if it has this value; null if it must not exist. Use @FILE to read"
                        + " it from a file.")
        private @Nullable String expected;

        KeyChange(Terminal terminal) {
            super(terminal);
        }

        /** Sends the arguments as they are, because another JSON library could round or reorder them. */
        final Answer change(String value) throws IOException, InterruptedException {
            MapName map = MapName.ofMap(this, readable(name));
            String condition = expected == null ? "" : ",\"expect\":" + jsonOf("--expect", expected);
            String keyJson =
                    map.hasTextKeys(get(RecordRoutes.PATH)) ? Json.write(readable(key)) : valid("KEY", readable(key));
            byte[] body = ("[{\"key\":" + keyJson + ",\"value\":" + value + condition + "}]")
                    .getBytes(StandardCharsets.UTF_8);
            return accepted(write(attempt("POST", map.path(), body, Duration.ZERO)));
        }

        final String jsonOf(String what, String argument) throws IOException {
            if (!argument.equals("-") && !argument.startsWith("@")) {
                return valid(what, readable(argument));
            }
            try (InputStream in = JsonLines.open(argument.equals("-") ? argument : argument.substring(1))) {
                return valid(what, new JsonLines(in).rest());
            } catch (InvalidEntryException e) {
                throw misused(what + ": " + e.getMessage());
            }
        }

        private String valid(String what, String text) {
            try {
                EntryJson.requireJson(text);
                return text;
            } catch (InvalidEntryException e) {
                throw misused(what + ": " + Terminal.escapeControls(e.getMessage())
                        + ". A string needs its quotes, as in '\"text\"'");
            }
        }
    }

    @CommandLine.Command(name = "put", description = "Set a key. The service's constructors check the value.")
    private static final class Put extends KeyChange {
        @CommandLine.Parameters(
                index = "2",
                paramLabel = "JSON",
                description = "The value, or true for a set. Use @FILE to read it from a file, or - for stdin.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String value;

        Put(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws IOException, InterruptedException {
            String text = jsonOf("The value", value);
            if (text.strip().equals("null")) {
                throw misused("A value cannot be null. Use zab map delete, or [] for an empty Optional");
            }
            return print(change(text), "");
        }
    }

    @CommandLine.Command(name = "delete", description = "Delete a key.")
    private static final class Delete extends KeyChange {
        @CommandLine.Mixin
        private final Confirmation confirmation = new Confirmation();

        Delete(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws IOException, InterruptedException {
            confirmation.ask("Delete key " + key + " of " + name + "?");
            Answer answer = change("null");
            return print(answer, Long.valueOf(0).equals(answer.json().get("deleted")) ? "(there was no such key)" : "");
        }
    }
}
