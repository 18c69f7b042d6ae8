package io.zab.server.cli;

import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.CommandGroup;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** The {@code holds} command and its subcommands. */
@CommandLine.Command(
        name = "holds",
        description = "List the holds of a lock, semaphore or election, or end a stuck one.")
final class HoldsCommand extends CommandGroup {
    private HoldsCommand() {}

    static CommandLine create(Terminal terminal) {
        return new CommandLine(new HoldsCommand())
                .addSubcommand(new All(terminal))
                .addSubcommand(new ListAll(terminal))
                .addSubcommand(new Release(terminal));
    }

    private static long lingerSeconds(Map<?, ?> reply) {
        return reply.get("lingerMillis") instanceof Number millis ? Math.ceilDiv(millis.longValue(), 1000) : 0;
    }

    /** Uses the error stream, because scripts read the rows. */
    private static void reportLingering(Terminal terminal, List<Map<?, ?>> holds) {
        for (Map<?, ?> hold : holds) {
            if (Boolean.TRUE.equals(hold.get("lingering"))) {
                terminal.err()
                        .println(Terminal.escape(
                                "Hold " + hold.get("token") + " has ended, but its lock lingers for up to about "
                                        + lingerSeconds(hold) + " s, because its HTTP client may still run"));
            }
        }
    }

    private abstract static class OnName extends RecipeCommand {
        @CommandLine.Parameters(index = "0", paramLabel = "NAME", description = "The lock, semaphore or election.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        String name;

        OnName(Terminal terminal) {
            super(terminal);
        }

        final String path() {
            return "/holds/" + encoded("name", name);
        }
    }

    @CommandLine.Command(
            name = "all",
            description =
                    "List the holds of all names, oldest first: name, token, node, since when, waiters and application.")
    private static final class All extends RecipeCommand {
        @CommandLine.Mixin
        private final FilterOption filter = new FilterOption();

        All(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            List<Map<?, ?>> holds = readAll("/console/holds" + filter.query(), "entries");
            reportLingering(terminal, holds);
            return printAll(holds, "holds", "name", "token", "node", "since", "waiters", "application");
        }
    }

    @CommandLine.Command(name = "list", description = "List the holds: token, node and permits.")
    private static final class ListAll extends OnName {
        ListAll(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            Answer answer = get(path());
            hintAtNamespaces("holds", "name", name);
            reportLingering(terminal, answer.objects("holds"));
            return printRows(answer, "holds", "token", "node", "permits");
        }
    }

    @CommandLine.Command(
            name = "release",
            description =
                    "End the hold with this token. The next hold begins only when this one is no longer valid. The holder's code is not stopped."
                            + " The lock of an HTTP client lingers for 1.25 ttl, however often you release it.",
            defaultValueProvider = ClientCommand.LongerTimeout.class)
    private static final class Release extends OnName {
        @CommandLine.Mixin
        private final Confirmation confirmation = new Confirmation();

        @CommandLine.Parameters(index = "1", paramLabel = "TOKEN", description = "The token, from holds list.")
        private long token;

        @CommandLine.Option(
                names = "--now",
                description =
                        "Free the lock at once, without lingering. An HTTP client that still runs may then work beside the next holder.")
        private boolean now;

        Release(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            confirmation.ask("Release hold " + token + " of " + name
                    + (now
                            ? " and free the lock now? An HTTP client may then work beside the next holder."
                            : "? Its holder may still be working."));
            String hold = path() + "/" + inRange("TOKEN", token, 1, Long.MAX_VALUE);
            Answer answer = change("DELETE", now ? hold + "?now=true" : hold, NO_BODY);
            if (!Boolean.TRUE.equals(answer.json().get("released"))) {
                throw new CommandFailed(
                        ExitStatus.FAILED, "No hold has the token " + token + ". It may have ended; see holds list");
            }
            long seconds = lingerSeconds(answer.json());
            return print(
                    answer,
                    seconds == 0
                            ? ""
                            : "The hold has ended, but the lock lingers for up to about " + seconds
                                    + " s, because its HTTP client may still run. If that client has stopped,"
                                    + " add --now to free the lock at once");
        }
    }
}
