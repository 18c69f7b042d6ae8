package io.zab.server.cli;

import io.zab.recipes.Limits;
import io.zab.recipes.internal.node.console.Payload;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.CommandGroup;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code config} command and its subcommands. */
@CommandLine.Command(name = "config", description = "Read, change and watch versioned configuration keys.")
final class ConfigCommand extends CommandGroup {
    private ConfigCommand() {}

    static CommandLine create(Terminal terminal) {
        return new CommandLine(new ConfigCommand())
                .addSubcommand(new Put(terminal))
                .addSubcommand(new Rejections(terminal))
                .addSubcommand(new Get(terminal))
                .addSubcommand(new Delete(terminal))
                .addSubcommand(new ListAll(terminal))
                .addSubcommand(new History(terminal))
                .addSubcommand(new Rollback(terminal))
                .addSubcommand(new Watch(terminal));
    }

    private abstract static class OnKey extends RecipeCommand {
        @CommandLine.Parameters(index = "0", paramLabel = "KEY", description = "1 to 512 bytes of UTF-8.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        String name;

        OnKey(Terminal terminal) {
            super(terminal);
        }

        final String path(String route) {
            return "/config/" + route + "/" + encoded("key", name);
        }
    }

    private abstract static class KeyChange extends OnKey {
        @CommandLine.Option(
                names = "--if-revision",
                paramLabel = "REVISION",
                description = "Change the key only if it has this revision; 0 if it must not exist.")
        private @Nullable Long ifRevision;

        KeyChange(Terminal terminal) {
            super(terminal);
        }

        /** Returns the start of the query. */
        final String condition() {
            return ifRevision == null
                    ? "?"
                    : "?ifRevision=" + inRange("--if-revision", ifRevision, 0, Long.MAX_VALUE) + "&";
        }
    }

    private abstract static class OnPrefix extends RecipeCommand {
        @CommandLine.Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Default: all keys.")
        private String prefix = "";

        OnPrefix(Terminal terminal) {
            super(terminal);
        }

        final String query() {
            return "?prefix=" + (prefix.isEmpty() ? "" : encoded("prefix", prefix));
        }
    }

    @CommandLine.Command(name = "put", description = "Set a key. Prints the new revision.")
    private static final class Put extends KeyChange {
        @CommandLine.Parameters(
                index = "1",
                paramLabel = "VALUE",
                description =
                        "Up to 256 KiB. Use - to read it from stdin. Put -- before a value that begins with a dash.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String value;

        Put(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            Answer answer = change("PUT", path("keys") + condition(), value(value, Limits.VALUE_BYTES));
            if (answer.json().get("warning") instanceof String warning) {
                terminal.err().println("Warning: " + Terminal.escapeControls(warning));
            }
            hintAtNamespaces("settings", "key", name);
            return print(answer, answer.json().get("revision"));
        }
    }

    @CommandLine.Command(
            name = "get",
            description = "Print the value of a key. Exits with 1 if the key does not exist.")
    private static final class Get extends OnKey {
        @CommandLine.Option(
                names = "--raw",
                description = "Print the exact bytes, with a codec's length prefix and without a newline.")
        private boolean raw;

        Get(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            Answer answer = get(path("keys"));
            if (!json) {
                byte[] value = bytesOf(answer.json());
                printBytes(raw ? value : Payload.unframeText(value), !raw);
            }
            return print(answer, "");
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
        protected int run() throws Exception {
            confirmation.ask("Delete key " + name + "?");
            Answer answer = change("DELETE", path("keys") + condition(), NO_BODY);
            return print(answer, Boolean.TRUE.equals(answer.json().get("existed")) ? "" : "(there was no such key)");
        }
    }

    @CommandLine.Command(name = "list", description = "List the keys under a prefix: key, revision and value.")
    private static final class ListAll extends OnPrefix {
        ListAll(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return printPages("/config/keys" + query() + "&after=", "", "entries", "key", "revision", "value");
        }
    }

    @CommandLine.Command(
            name = "history",
            description = "List a key's last versions, newest first: revision, time, node and value.")
    private static final class History extends OnKey {
        History(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return printRows(get(path("history")), "entries", "revision", "time", "author", "value");
        }
    }

    @CommandLine.Command(
            name = "rollback",
            description = "Write an earlier value of a key again. Prints the new revision.")
    private static final class Rollback extends KeyChange {
        @CommandLine.Parameters(index = "1", paramLabel = "REVISION", description = "A revision from history.")
        private long revision;

        Rollback(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            String rollback = path("rollback") + condition() + "to=" + inRange("REVISION", revision, 1, Long.MAX_VALUE);
            Answer answer = change("POST", rollback, NO_BODY);
            return print(answer, answer.json().get("revision"));
        }
    }

    @CommandLine.Command(
            name = "watch",
            description = "Print the keys under a prefix, then every change, until Ctrl-C.")
    private static final class Watch extends OnPrefix {
        @CommandLine.Option(
                names = "--after",
                paramLabel = "REVISION",
                description = "Print the changes after this revision instead of the current keys.")
        private @Nullable Long after;

        @CommandLine.Option(
                names = "--count",
                paramLabel = "N",
                description = "Exit after this many resets and revisions.")
        private @Nullable Long count;

        Watch(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            Object revision = after == null ? null : inRange("--after", after, 0, Long.MAX_VALUE);
            long left = count == null ? Long.MAX_VALUE : inRange("--count", count, 1, Long.MAX_VALUE);
            // Stops when the reader of a pipe has gone.
            while (left > 0 && !terminal.out().checkError()) {
                String watch = "/config/watch" + query() + "&wait=" + POLL.toMillis()
                        + (revision == null ? "" : "&after=" + revision);
                Answer answer = successful(read(attempt("GET", watch, NO_BODY, POLL)));
                revision = answer.json().get("revision");
                boolean reset = Boolean.TRUE.equals(answer.json().get("reset"));
                if (reset || !answer.objects("entries").isEmpty()) {
                    printEvent(answer, reset, revision);
                    left--;
                }
            }
            return ExitStatus.DONE;
        }

        private void printEvent(Answer answer, boolean reset, @Nullable Object revision) {
            print(answer, reset ? "reset\t" + revision : "");
            if (json) {
                return;
            }
            for (Map<?, ?> entry : answer.objects("entries")) {
                if (entry.containsKey("deleted")) {
                    terminal.out().println("delete\t" + row(entry, "revision", "key"));
                } else {
                    terminal.out().println("put\t" + row(entry, "revision", "key", "value"));
                }
            }
        }
    }

    @CommandLine.Command(
            name = "rejections",
            description = "List the instances that cannot read a key's value: node, application, host and error.")
    private static final class Rejections extends OnKey {
        Rejections(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            Map<?, ?> newest = get("/console/history?max=1&name=" + encoded("key", name)).objects("entries").stream()
                    .findFirst()
                    .orElseThrow(
                            () -> new CommandFailed(ExitStatus.FAILED, "There is no key " + Terminal.escape(name)));
            List<?> rejections = (List<?>) Objects.requireNonNull(newest.get("rejections"));
            return printAll(
                    rejections.stream().<Map<?, ?>>map(each -> (Map<?, ?>) each).toList(),
                    "rejections",
                    "node",
                    "application",
                    "host",
                    "error");
        }
    }
}
