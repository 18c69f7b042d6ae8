package io.zab.server.cli;

import io.zab.http.internal.recipes.RecipeRoutes;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.node.console.Listings;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.CommandGroup;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code queue} command and its subcommands. */
@CommandLine.Command(name = "queue", description = "Offer and take the messages of a durable queue.")
final class QueueCommand extends CommandGroup {
    private QueueCommand() {}

    static CommandLine create(Terminal terminal) {
        return new CommandLine(new QueueCommand())
                .addSubcommand(new Offer(terminal))
                .addSubcommand(new Take(terminal))
                .addSubcommand(new Ack(terminal))
                .addSubcommand(new Nack(terminal))
                .addSubcommand(new Extend(terminal))
                .addSubcommand(new ListAll(terminal))
                .addSubcommand(new Stats(terminal))
                .addSubcommand(new Peek(terminal))
                .addSubcommand(new Show(terminal))
                .addSubcommand(new PurgeCommand.OfQueue(terminal))
                .addSubcommand(new Dead(terminal))
                .addSubcommand(new Redrive(terminal))
                .addSubcommand(new Discard(terminal))
                .addSubcommand(new DeadLettersCommand.RedriveAll(terminal))
                .addSubcommand(new DeadLettersCommand.DiscardAll(terminal))
                .addSubcommand(new Retries(terminal))
                .addSubcommand(new Retry(terminal))
                .addSubcommand(new Consumers(terminal));
    }

    abstract static class OnQueue extends RecipeCommand {
        @CommandLine.Parameters(index = "0", paramLabel = "QUEUE", description = "The queue's name.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        String name;

        OnQueue(Terminal terminal) {
            super(terminal);
        }

        /** Returns the path of a list or an action of the console. It ends where a parameter can follow. */
        final String console(String what, FilterOption filter) {
            return "/console/" + what + filter.query() + "name=" + encoded("queue name", name) + "&";
        }

        final String path() {
            return "/queues/" + encoded("queue name", name);
        }
    }

    private abstract static class OnReceipt extends OnQueue {
        @CommandLine.Parameters(index = "1", paramLabel = "RECEIPT", description = "From take --no-ack.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String receipt;

        OnReceipt(Terminal terminal) {
            super(terminal);
        }

        final int post(String operation, String query) throws InterruptedException {
            String path = path() + "/" + operation + "/" + encoded("receipt", receipt) + query;
            return print(change("POST", path, NO_BODY), "");
        }
    }

    private abstract static class OnDeadLetter extends OnQueue {
        @CommandLine.Parameters(index = "1", paramLabel = "ID", description = "The id of a dead letter.")
        long id;

        OnDeadLetter(Terminal terminal) {
            super(terminal);
        }

        final int send(String method) throws InterruptedException {
            return print(change(method, path() + "/dead/" + id, NO_BODY), "");
        }
    }

    private static final class Delay {
        @CommandLine.Option(
                names = "--delay",
                paramLabel = "MS",
                defaultValue = "0",
                description = "Deliver the message no earlier than this. Default: ${DEFAULT-VALUE}")
        private long millis;
    }

    private static final class Lease {
        @CommandLine.Option(
                names = "--lease",
                paramLabel = "MS",
                defaultValue = "30000",
                description = "The message is delivered again unless it is acknowledged within this time."
                        + " Default: ${DEFAULT-VALUE}")
        private long millis;
    }

    @CommandLine.Command(name = "offer", description = "Add a message. Prints its id.")
    private static final class Offer extends OnQueue {
        @CommandLine.Parameters(
                index = "1",
                paramLabel = "VALUE",
                description = "Up to 262140 bytes. Use - to read it from stdin.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String value;

        @CommandLine.Option(
                names = "--priority",
                paramLabel = "N",
                defaultValue = "0",
                description = "Higher priorities are delivered first. Default: ${DEFAULT-VALUE}")
        private int priority;

        @CommandLine.Mixin
        private final Delay delay = new Delay();

        @CommandLine.Option(
                names = "--at",
                paramLabel = "TIME",
                description = "Deliver the message at this time, such as 2030-01-31T09:00:00Z.")
        private @Nullable String at;

        Offer(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            Answer answer = change(
                    "POST",
                    path() + "?priority=" + priority + "&delay=" + delay.millis
                            + (at == null ? "" : "&at=" + encoded("time", at)),
                    value(value, RecipeRoutes.MESSAGE_BYTES_MAX));
            return print(answer, answer.json().get("id"));
        }
    }

    @CommandLine.Command(
            name = "take",
            description = "Print the next message, then acknowledge it. Exits with 1 if there is none.")
    private static final class Take extends OnQueue {
        @CommandLine.Option(
                names = "--wait",
                paramLabel = "MS",
                defaultValue = "0",
                description = "How long to wait for a message. Default: ${DEFAULT-VALUE}")
        private long waitMillis;

        @CommandLine.Mixin
        private final Lease lease = new Lease();

        @CommandLine.Option(
                names = "--no-ack",
                description =
                        "Do not acknowledge. Prints a receipt for ack, nack or extend on the line before the message.")
        private boolean noAck;

        @CommandLine.Option(names = "--raw", description = "Print the message's bytes without a trailing newline.")
        private boolean raw;

        Take(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            Answer answer = await();
            Object receipt = answer.json().get("receipt");
            if (json) {
                terminal.out().println(answer.text().trim());
            } else {
                if (noAck) {
                    terminal.out().println(receipt);
                }
                printValue(answer, !raw);
            }
            // A message that could not be written must not be acknowledged.
            if (terminal.out().checkError()) {
                throw new CommandFailed(
                        ExitStatus.FAILED, "Could not write the message. It is delivered again after its lease");
            }
            if (!noAck) {
                acknowledge(receipt);
            }
            return ExitStatus.DONE;
        }

        private Answer await() throws InterruptedException {
            long end = System.nanoTime()
                    + Duration.ofMillis(inRange("--wait", waitMillis, 0, Limits.DELAY.toMillis()))
                            .toNanos();
            do {
                Duration wait = Duration.ofNanos(Math.clamp(end - System.nanoTime(), 0, POLL.toNanos()));
                String take = path() + "/take?lease=" + lease.millis + "&wait=" + wait.toMillis();
                // A take is safe to repeat: a message whose response was lost returns after its lease.
                Answer answer = successful(read(attempt("POST", take, NO_BODY, wait)));
                if (answer.json().get("id") != null) {
                    return answer;
                }
            } while (end - System.nanoTime() > 0);
            throw new CommandFailed(ExitStatus.FAILED, "No message is ready");
        }

        private void acknowledge(@Nullable Object receipt) throws InterruptedException {
            try {
                change("POST", path() + "/ack/" + receipt, NO_BODY);
            } catch (CommandFailed e) {
                throw new CommandFailed(
                        e.status(),
                        "The acknowledgement failed, so the message may be delivered again. " + e.getMessage());
            }
        }
    }

    @CommandLine.Command(name = "ack", description = "Remove a taken message from the queue.")
    private static final class Ack extends OnReceipt {
        Ack(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return post("ack", "");
        }
    }

    @CommandLine.Command(name = "nack", description = "Return a taken message to the queue.")
    private static final class Nack extends OnReceipt {
        @CommandLine.Mixin
        private final Delay delay = new Delay();

        @CommandLine.Option(
                names = "--cause",
                paramLabel = "TEXT",
                description = "Why the attempt failed, in up to 512 bytes. The message keeps 200 characters.")
        private String cause = "";

        Nack(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return post(
                    "nack", "?delay=" + delay.millis + (cause.isEmpty() ? "" : "&cause=" + encoded("cause", cause)));
        }
    }

    @CommandLine.Command(name = "extend", description = "Give a taken message a new lease.")
    private static final class Extend extends OnReceipt {
        @CommandLine.Mixin
        private final Lease lease = new Lease();

        Extend(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return post("extend", "?lease=" + lease.millis);
        }
    }

    @CommandLine.Command(name = "stats", description = "Count the messages in each state.")
    private static final class Stats extends OnQueue {
        Stats(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            Answer answer = get(path());
            Map<String, ?> stats = answer.json();
            return print(
                    answer,
                    "ready=" + stats.get("ready") + " delayed=" + stats.get("delayed") + " leased="
                            + stats.get("leased") + " dead=" + stats.get("dead") + " bytes=" + stats.get("bytes"));
        }
    }

    @CommandLine.Command(name = "dead", description = "List the dead letters: id, attempts and value.")
    private static final class Dead extends OnQueue {
        @CommandLine.Mixin
        private final FilterOption filter = new FilterOption();

        @CommandLine.Option(names = "--causes", description = "Also print each one's crashes and why it died.")
        private boolean causes;

        Dead(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            int status = list();
            hintAtNamespaces("queues", "queue", name);
            return status;
        }

        private int list() throws InterruptedException {
            if (filter.isGiven()) {
                return printAll(
                        readAll(console("dead", filter), "entries"),
                        "messages",
                        "id",
                        "attempts",
                        "value",
                        "crashes",
                        "cause");
            }
            String path = path() + "/dead?after=";
            return causes
                    ? printPages(path, "0", "messages", "id", "attempts", "value", "crashes", "cause")
                    : printPages(path, "0", "messages", "id", "attempts", "value");
        }
    }

    @CommandLine.Command(
            name = "list",
            description = "List the queues: name, and ready, delayed, leased and dead messages.")
    private static final class ListAll extends RecipeCommand {
        @CommandLine.Mixin
        private final FilterOption filter = new FilterOption();

        @CommandLine.Option(
                names = "--backlog",
                description =
                        "Put the longest queue first, and add since when its oldest ready message has been ready.")
        private boolean backlog;

        ListAll(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            if (backlog) {
                return printAll(
                        readAll("/console/backlogs" + filter.query(), "entries"),
                        "queues",
                        "queue",
                        "ready",
                        "delayed",
                        "leased",
                        "dead",
                        "oldest");
            }
            List<Map<?, ?>> queues = readAll("/console/queues" + filter.query(), "entries");
            return printAll(queues, "queues", "queue", "ready", "delayed", "leased", "dead");
        }
    }

    @CommandLine.Command(
            name = "retries",
            description = "List the messages that wait for a retry: id, attempts, due time, value and cause.")
    private static final class Retries extends OnQueue {
        @CommandLine.Mixin
        private final FilterOption filter = new FilterOption();

        Retries(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            List<Map<?, ?>> messages = readAll(console("retries", filter), "entries");
            hintAtNamespaces("queues", "queue", name);
            return printAll(messages, "messages", "id", "attempts", "due", "value", "cause");
        }
    }

    @CommandLine.Command(name = "retry", description = "End the wait of a message that has failed.")
    private static final class Retry extends OnQueue {
        @CommandLine.Parameters(
                index = "1",
                paramLabel = "ID",
                description = "The id of a message that waits for a retry.")
        private long id;

        Retry(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return print(
                    change("POST", "/console/retry?name=" + encoded("queue name", name) + "&seen=" + id, NO_BODY), "");
        }
    }

    @CommandLine.Command(
            name = "consumers",
            description =
                    "List the consuming instances: node, application, host, state, leased messages and waiting takes.")
    private static final class Consumers extends OnQueue {
        Consumers(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            List<Map<?, ?>> consumers = readAll(console("consumers", new FilterOption()), "entries");
            hintAtNamespaces("queues", "queue", name);
            return printAll(consumers, "consumers", "node", "application", "host", "state", "leased", "waiting");
        }
    }

    @CommandLine.Command(name = "redrive", description = "Return a dead letter to the queue.")
    private static final class Redrive extends OnDeadLetter {
        Redrive(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            return send("POST");
        }
    }

    @CommandLine.Command(name = "discard", description = "Delete a dead letter.")
    private static final class Discard extends OnDeadLetter {
        @CommandLine.Mixin
        private final Confirmation confirmation = new Confirmation();

        Discard(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            confirmation.ask("Delete dead letter " + id + " of queue " + name + " for good?");
            return send("DELETE");
        }
    }

    @CommandLine.Command(
            name = "peek",
            description =
                    "List the oldest messages without taking them: id, state, time of the offer, attempts and value.")
    private static final class Peek extends OnQueue {
        @CommandLine.Option(names = "--max", paramLabel = "N", description = "Up to 1000. Default: ${DEFAULT-VALUE}")
        private int max = 20;

        Peek(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            Answer answer = get("/console/messages?name=" + encoded("queue name", name) + "&max="
                    + inRange("--max", max, 1, Listings.PAGE_MAX));
            hintAtNamespaces("queues", "queue", name);
            return printRows(answer, "entries", "id", "state", "offered", "attempts", "value");
        }
    }

    @CommandLine.Command(name = "show", description = "Print one message, and why and where it last failed.")
    private static final class Show extends OnQueue {
        @CommandLine.Parameters(index = "1", paramLabel = "ID", description = "The message's id.")
        private long id;

        Show(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            Answer answer = get("/console/messages?name=" + encoded("queue name", name) + "&id=" + id);
            Map<?, ?> message = answer.objects("entries").stream()
                    .findFirst()
                    .orElseThrow(() -> new CommandFailed(ExitStatus.FAILED, "The queue has no message " + id));
            StringJoiner lines = new StringJoiner(System.lineSeparator());
            Stream.of("state", "offered", "attempts", "value", "died", "cause")
                    .forEach(field -> lines.add(field + "\t" + row(message, field)));
            if (message.get("due") != null) {
                lines.add("due\t" + row(message, "due"));
            }
            if (message.get("frames") instanceof List<?> frames) {
                frames.forEach(frame -> lines.add("at\t" + Terminal.escape(frame)));
            }
            return print(answer, lines);
        }
    }
}
