package io.zab.server.cli;

import io.zab.http.internal.http.Keys;
import io.zab.http.internal.json.Json;
import io.zab.recipes.internal.node.console.Listings;
import io.zab.recipes.internal.node.console.Payload;
import io.zab.recipes.internal.node.console.ScheduleText;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Base class of the commands that use the recipe routes. */
abstract class RecipeCommand extends ClientCommand {
    static final byte[] NO_BODY = {};

    /** Commands wait in short polls, because the node cannot tell that a waiting client was killed. */
    static final Duration POLL = Duration.ofSeconds(2);

    private @Nullable URI lastServer;

    RecipeCommand(Terminal terminal) {
        super(terminal);
    }

    /** Sends a GET request and returns its successful response. */
    final Answer get(String path) throws InterruptedException {
        return successful(understood(read(attempt("GET", path, NO_BODY, Duration.ZERO))));
    }

    /** Sends a write and returns its successful response. */
    final Answer change(String method, String path, byte[] body) throws InterruptedException {
        return successful(understood(write(attempt(method, path, body, Duration.ZERO))));
    }

    /** Fails the command if the server lacks its route, as the previous release may. The console takes an unknown action for a list. */
    final Answer understood(Answer answer) {
        if (answer.status() == 405
                || (answer.status() == 404 && answer.error().matches("(?s)(Unknown path|There is no list) .*"))) {
            throw new CommandFailed(
                    ExitStatus.FAILED,
                    lastServer()
                            + " is too old for this command. Upgrade it, or use a server that is upgraded. It replied: "
                            + Terminal.escapeControls(answer.error()));
        }
        return answer;
    }

    /** Returns one attempt at a request. The node may take {@code wait} longer than the timeout to respond. */
    final Attempt attempt(String method, String path, byte[] body, Duration wait) {
        return tracked((http, server, timeout) -> {
            Answer answer = http.send(
                    server, method, path + separator(path) + "timeout=" + timeout.toMillis(), body, timeout.plus(wait));
            if (!method.equals("GET") && answer.status() < 300) {
                markWritten();
            }
            return answer;
        });
    }

    private static String separator(String path) {
        return path.endsWith("?") || path.endsWith("&") ? "" : path.contains("?") ? "&" : "?";
    }

    /** Wraps an attempt so that it sets {@link #lastServer()}. */
    final Attempt tracked(Attempt attempt) {
        return (http, server, timeout) -> {
            lastServer = server;
            return attempt.at(http, server, timeout);
        };
    }

    /** Returns the node that gave the last response. */
    final URI lastServer() {
        if (lastServer == null) {
            throw new IllegalStateException("No request has been sent");
        }
        return lastServer;
    }

    /** Returns the response if its status is 200 or 202, and fails the command otherwise. */
    static Answer successful(Answer answer) {
        if (answer.status() == 412) {
            throw new CommandFailed(ExitStatus.FAILED, answer.error());
        }
        return answer.status() == 202 ? answer : expect(answer);
    }

    /** Validates a name and percent-encodes it. */
    final String encoded(String what, String name) {
        return Keys.encode(checked(what, name));
    }

    /** Prints the response with {@code --json}, and otherwise the text, unless that is empty. */
    final int print(Answer answer, @Nullable Object text) {
        if (json) {
            terminal.out().println(answer.text().trim());
        } else if (!"".equals(text)) {
            terminal.out().println(text);
        }
        return ExitStatus.DONE;
    }

    /** Prints the exact bytes of the response's value. */
    final void printValue(Answer answer, boolean newline) {
        printBytes(bytesOf(answer.json()), newline);
    }

    static byte[] bytesOf(Map<?, ?> object) {
        return Base64.getDecoder().decode(String.valueOf(object.get("base64")));
    }

    final void printBytes(byte[] bytes, boolean newline) {
        terminal.out().write(bytes, 0, bytes.length);
        if (newline) {
            terminal.out().println();
        }
    }

    /** Prints the response with {@code --json}, and otherwise a row for each object in an array member. */
    final int printRows(Answer answer, String array, String... columns) {
        if (!json) {
            new Table(terminal, columns).print(answer.objects(array));
        }
        return print(answer, "");
    }

    /**
     * Prints all pages of a listing, as rows or as one JSON object.
     *
     * @param path ends with the parameter that takes the first column of the previous page's last row
     * @param first the value of that parameter for the first page
     */
    final int printPages(String path, String first, String array, String... columns) throws InterruptedException {
        List<Map<?, ?>> all = new ArrayList<>();
        Table table = new Table(terminal, columns);
        String after = first;
        while (true) {
            Answer answer = get(path + Keys.encode(after));
            List<Map<?, ?>> page = answer.objects(array);
            if (json) {
                all.addAll(page);
            } else {
                table.print(page);
            }
            if (!Boolean.TRUE.equals(answer.json().get("more"))) {
                break;
            }
            after = String.valueOf(page.getLast().get(columns[0]));
        }
        if (json) {
            terminal.out().println(Json.write(Json.object(array, all)));
        }
        return ExitStatus.DONE;
    }

    /** Reads all pages of a list that has cursors. The path ends where a parameter can follow. */
    final List<Map<?, ?>> readAll(String path, String array) throws InterruptedException {
        List<Map<?, ?>> all = new ArrayList<>();
        Object cursor = null;
        do {
            Answer answer = get(
                    cursor == null
                            ? path
                            : path + "max=" + Listings.PAGE_MAX + "&after=" + Keys.encode(cursor.toString()));
            all.addAll(answer.objects(array));
            cursor = answer.json().get("cursor");
        } while (cursor != null);
        return all;
    }

    /** After a successful request, names the entries of a console list that have this name in a namespace. */
    final void hintAtNamespaces(String list, String column, String name) throws InterruptedException {
        if (name.contains(":")) {
            return;
        }
        String path = "/console/" + list + "?filter=" + Keys.encode(":" + name);
        try {
            String names = expect(readOnce((http, _, _) -> http.send(lastServer(), "GET", path, NO_BODY, POLL)))
                    .objects("entries")
                    .stream()
                    .map(entry -> String.valueOf(entry.get(column)))
                    .filter(full -> full.endsWith(":" + name))
                    .distinct()
                    .collect(Collectors.joining(", "));
            if (!names.isEmpty()) {
                terminal.err()
                        .println(Terminal.escape("Hint: " + name + " has no namespace. Did you mean " + names + "?"));
            }
        } catch (CommandFailed _) {
            // A token without the right to list must not fail the command.
        }
    }

    /** Prints a whole list, as rows or as one JSON object. */
    final int printAll(List<Map<?, ?>> all, String array, String... columns) {
        if (json) {
            terminal.out().println(Json.write(Json.object(array, all, "truncated", false)));
        } else {
            new Table(terminal, columns).print(all);
        }
        return ExitStatus.DONE;
    }

    /** Formats some members of an object as one line, separated by tabs. */
    static String row(Map<?, ?> object, String... columns) {
        return Arrays.stream(columns).map(column -> cell(object, column)).collect(Collectors.joining("\t"));
    }

    private static String cell(Map<?, ?> object, String column) {
        Object value = object.get(column);
        // These cells are escaped already.
        if (column.equals("payload") || (column.equals("value") && Boolean.TRUE.equals(object.get("binary")))) {
            return Terminal.escapeControls(String.valueOf(value));
        }
        if (column.equals("value") && object.containsKey("base64")) {
            return Terminal.escape(new String(Payload.unframeText(bytesOf(object)), StandardCharsets.UTF_8));
        }
        return Terminal.escape(column.equals("schedule") ? ScheduleText.of(String.valueOf(value)) : value);
    }
}
