package io.zab.server.cli;

import io.zab.http.internal.json.Json;
import io.zab.http.internal.records.EntryJson;
import io.zab.http.internal.records.InvalidEntryException;
import io.zab.http.internal.records.RecordRoutes;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * {@code zab map import}. It sends many lines as one transaction.
 *
 * <p><b>Invariant:</b> if a line is refused, all lines before it are stored, and none after it.
 */
@CommandLine.Command(
        name = "import",
        description = "Store the lines of an export. Keys that it does not name stay as they are. It stops at the first"
                + " line that is refused, and may be repeated.")
final class MapImport extends RecipeCommand {
    /** The record's other updates wait for one batch. */
    private static final int BATCH_CHARS = 192 << 10;

    private record Line(long number, String text) {}

    /** @param error what is wrong with the line that follows these */
    private record Batch(
            List<Line> lines, boolean last, @Nullable String error) {}

    @CommandLine.Mixin
    private final MapName.Argument name = new MapName.Argument();

    @CommandLine.Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            description = "One object with map, key, value and optionally expect on each line. Default: stdin.")
    private String file = "-";

    private long stored;

    MapImport(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws IOException, InterruptedException {
        String path = name.resolve(this, get(RecordRoutes.PATH)).path();
        try (InputStream in = JsonLines.open(file)) {
            storeAll(path, new JsonLines(in));
        }
        terminal.out().println(json ? Json.write(Json.object("stored", stored)) : describeStored());
        return ExitStatus.DONE;
    }

    /** Reads the next batch while the node stores one. */
    private void storeAll(String path, JsonLines lines) throws IOException, InterruptedException {
        Batch batch = read(lines);
        while (!batch.last) {
            FutureTask<Batch> next = new FutureTask<>(() -> read(lines));
            Thread.ofPlatform().daemon().name("zab-import").start(next);
            store(path, batch.lines);
            try {
                batch = next.get();
            } catch (ExecutionException e) {
                throw stoppedAt(lines.number(), ExitStatus.FAILED, String.valueOf(e.getCause()));
            }
        }
        store(path, batch.lines);
        if (batch.error != null) {
            throw stoppedAt(lines.number(), ExitStatus.MISUSED, Terminal.escapeControls(batch.error));
        }
    }

    private static Batch read(JsonLines lines) throws IOException {
        List<Line> batch = new ArrayList<>();
        try {
            for (int chars = 0;
                    chars < BATCH_CHARS;
                    chars += batch.getLast().text.length()) {
                String text = lines.next();
                if (text == null) {
                    return new Batch(batch, true, null);
                }
                requireOneValue(text);
                batch.add(new Line(lines.number(), text));
            }
            return new Batch(batch, false, null);
        } catch (InvalidEntryException e) {
            return new Batch(batch, true, e.getMessage());
        }
    }

    /** Any other line would shift the later ones in the request. */
    private static void requireOneValue(String line) {
        try {
            EntryJson.requireJson(line);
        } catch (InvalidEntryException e) {
            throw new InvalidEntryException(
                    e.getMessage() + ". Each line needs one whole object, with no array, comma or comment around it");
        }
    }

    private void store(String path, List<Line> batch) throws InterruptedException {
        if (batch.isEmpty()) {
            return;
        }
        Answer answer = send(path, batch);
        if (answer.status() == 200) {
            stored += batch.size();
        } else if (answer.status() == 413 && batch.size() > 1) {
            store(path, batch.subList(0, batch.size() / 2));
            store(path, batch.subList(batch.size() / 2, batch.size()));
        } else {
            int index = answer.json().get("index") instanceof Long refused ? refused.intValue() : 0;
            store(path, batch.subList(0, index));
            throw stoppedAt(batch.get(index).number, MapCommand.statusOf(answer), MapCommand.errorOf(answer));
        }
    }

    private Answer send(String path, List<Line> batch) throws InterruptedException {
        String body = batch.stream().map(Line::text).collect(Collectors.joining(",", "[", "]"));
        try {
            return write(attempt("POST", path, body.getBytes(StandardCharsets.UTF_8), Duration.ZERO));
        } catch (CommandFailed e) {
            throw stoppedAt(
                    batch.getFirst().number,
                    e.status(),
                    "the request with the lines up to " + batch.getLast().number + " has failed. " + e.getMessage());
        }
    }

    private CommandFailed stoppedAt(long line, int status, String reason) {
        return new CommandFailed(
                status,
                "Stopped at line " + line + ": " + reason + System.lineSeparator() + describeStored()
                        + " before it. Repeating the import is safe.");
    }

    private String describeStored() {
        return stored + (stored == 1 ? " line was stored" : " lines were stored");
    }
}
