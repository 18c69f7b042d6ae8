package io.zab.server.cli;

import io.zab.http.internal.json.Json;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/** The commands {@code queue redrive-all} and {@code discard-all}. Each changes only the dead letters that it has counted. */
abstract class DeadLettersCommand extends QueueCommand.OnQueue {
    @CommandLine.Mixin
    private final FilterOption filter = new FilterOption();

    @CommandLine.Mixin
    private final Confirmation confirmation = new Confirmation();

    DeadLettersCommand(Terminal terminal) {
        super(terminal);
    }

    final int clear(String verb, String action) throws InterruptedException {
        String list = console("dead", filter) + "max=1";
        Map<String, ?> found = get(list).json();
        Number total = (Number) Objects.requireNonNull(found.get("total"));
        confirmation.require(this, verb + " " + total + " dead letters of queue " + name + "?");
        String seen = "seen=" + found.get("seen");
        URI server = lastServer();
        Thread progress = Thread.ofPlatform()
                .daemon()
                .name("zab-progress")
                .start(() -> showProgress(server, list + "&" + seen, total.longValue()));
        Object count;
        try {
            count = change("POST", console(action, filter) + seen, NO_BODY)
                    .json()
                    .get("count");
        } finally {
            progress.interrupt();
            progress.join(POLL);
        }
        if (terminal.isInteractive()) {
            terminal.err().println(count + " of " + total + " done");
        }
        terminal.out().println(json ? Json.write(Json.object("count", count)) : count);
        return ExitStatus.DONE;
    }

    /** Counts the dead letters that are left once a second, until it is interrupted. A terminal keeps one line. */
    private void showProgress(URI server, String list, long total) {
        String end = terminal.isInteractive() ? "\r" : System.lineSeparator();
        try {
            while (true) {
                TimeUnit.SECONDS.sleep(1);
                if (client().get(server, list, POLL.multipliedBy(5)).json().get("total") instanceof Number left) {
                    terminal.err().print(total - left.longValue() + " of " + total + " done" + end);
                    terminal.err().flush();
                }
            }
        } catch (InterruptedException | IOException _) {
            // The action's own request reports any failure.
        }
    }

    @CommandLine.Command(
            name = "redrive-all",
            description = "Return the dead letters to the queue, so that they are retried. Prints their number.",
            defaultValueProvider = ClientCommand.LongerTimeout.class)
    static final class RedriveAll extends DeadLettersCommand {
        RedriveAll(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return clear("Redrive", "redrive-all");
        }
    }

    @CommandLine.Command(
            name = "discard-all",
            description = "Delete the dead letters. Prints their number.",
            defaultValueProvider = ClientCommand.LongerTimeout.class)
    static final class DiscardAll extends DeadLettersCommand {
        DiscardAll(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return clear("Delete", "discard-all");
        }
    }
}
