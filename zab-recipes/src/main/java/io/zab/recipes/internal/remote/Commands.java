package io.zab.recipes.internal.remote;

import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.OverloadedException;
import io.zab.PayloadTooLargeException;
import io.zab.StorageLowException;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.ClientCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.RecipeHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A client's one ordered stream of commands. Each is applied at most once, however often the client moves. */
final class Commands {
    private final RemoteHost host;
    private final Set<Request> unsent = new LinkedHashSet<>();

    /** A command stays here after its deadline, because it still counts against the server's limits. */
    private final TreeMap<Long, Request> sent = new TreeMap<>();

    private long lastNumber;
    private int sentBytes;
    private int windowBytes;
    private byte @Nullable [] refutation;

    Commands(RemoteHost host) {
        this.host = host;
    }

    void setWindow(int bytes) {
        windowBytes = bytes;
    }

    boolean isEmpty() {
        return unsent.isEmpty() && sent.isEmpty();
    }

    void add(byte[] record, Duration deadline, RecipeHost.Completion completion) {
        Request command = new Request(record, completion);
        command.expireAfter(host.process().scheduler(), deadline, () -> {
            if (!unsent.remove(command)) {
                return unknown("no server answered within " + deadline.toMillis() + " ms");
            }
            if (!isActive(command)) {
                pump(); // It may have held the later ones back.
            }
            return host.deadlinePassed(deadline);
        });
        unsent.add(command);
        pump();
    }

    /** The latest refutation is repeated on each new connection. A server ignores an outdated one. */
    void refute(byte[] record) {
        refutation = record;
        host.uplink.send(new Frame.Refute(record));
    }

    private long acknowledged() {
        return sent.isEmpty() ? lastNumber : sent.firstKey() - 1;
    }

    void pump() {
        // A closing client has no time to find a better server.
        while ((host.uplink.isAnswering()
                        || (host.uplink.isAttached() && host.process().isClosed()))
                && !unsent.isEmpty()
                && isActive(unsent.iterator().next())
                && lastNumber - acknowledged() < ClientCommand.WINDOW
                && sentBytes < windowBytes) {
            Request command = unsent.iterator().next();
            unsent.remove(command);
            sent.put(++lastNumber, command);
            send(lastNumber, command);
        }
    }

    /** A command from before the first connection may need a later version than the cluster's state has. */
    private boolean isActive(Request command) {
        return Records.versionOf(command.bytes) <= host.activeVersion();
    }

    private void send(long number, Request command) {
        sentBytes += command.bytes.length;
        host.uplink.send(new Frame.Command(number, acknowledged(), command.bytes));
    }

    void onOutcome(long number, @Nullable Object result, @Nullable Throwable failure) {
        Request command = sent.remove(number);
        if (command != null) {
            sentBytes -= command.bytes.length;
            command.complete(result, failure);
            pump();
        }
    }

    void onRejected(Frame.Rejected rejected) {
        String text = rejected.message();
        onOutcome(
                rejected.number(),
                null,
                switch (rejected.why()) {
                    case OVERLOADED -> new OverloadedException(text);
                    case TOO_LARGE -> new PayloadTooLargeException(text);
                    case STORAGE_LOW -> new StorageLowException(text);
                    case OTHER -> new NotAppliedException(text);
                });
    }

    /**
     * Sends again what the earlier connections did not apply. Returns the completions of the other commands, which must
     * run after the new views are installed.
     */
    List<Runnable> resume(Frame.Attached attached, boolean sameClient) {
        List<Runnable> completions = new ArrayList<>();
        new TreeMap<>(sent).forEach((number, command) -> {
            if (!sameClient || number <= attached.applied() || command.isDone()) {
                sent.remove(number);
                completions.add(
                        () -> settle(command, sameClient, attached.results().get(number)));
            }
        });
        sentBytes = 0;
        if (refutation != null && sameClient) {
            refute(refutation);
        }
        sent.forEach(this::send);
        pump();
        return completions;
    }

    private static void settle(Request command, boolean sameClient, @Nullable Result stored) {
        if (!sameClient) {
            command.complete(null, unknown("the cluster no longer knows this client"));
        } else if (stored == null) {
            command.complete(
                    null,
                    new NotAppliedException(
                            "Not applied: a server rejected the request, and then the connection ended. Try again"));
        } else if (stored instanceof Refusal refusal) {
            command.complete(
                    new Refusal(
                            refusal.cause(),
                            "the cluster refused the request (" + refusal.cause()
                                    + "), and the details were lost with the connection. Repeat it to see them"),
                    null);
        } else {
            command.complete(Result.unwrap(stored), null);
        }
    }

    private static OutcomeUnknownException unknown(String why) {
        return new OutcomeUnknownException("The outcome is unknown, because " + why
                + ". The request may be applied, at most once. Retry only if it is idempotent");
    }

    /** Fails the unsent commands that have a deadline. */
    void refuse(NotAppliedException refusal) {
        List<Request> calls = unsent.stream().filter(Request::hasDeadline).toList();
        calls.forEach(unsent::remove);
        calls.forEach(command -> command.complete(null, refusal));
    }

    void close(NodeClosedException closed) {
        sent.values().forEach(command -> command.complete(null, unknown("the client was closed")));
        unsent.forEach(command -> command.complete(null, closed));
        sent.clear();
        unsent.clear();
    }
}
