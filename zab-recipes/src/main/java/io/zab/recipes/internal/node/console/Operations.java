package io.zab.recipes.internal.node.console;

import static io.zab.recipes.internal.node.console.Audit.cause;

import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Txn;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Linger;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.format.command.RetryCommand;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.job.JobControl;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.lock.Revocable;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The changes that one operator makes. Each is logged with its outcome, and without values. Thread-safe. */
public final class Operations {
    /** Stands for a number that the request does not have. A write without a revision is unconditional. */
    public static final long ABSENT = -1;

    /** The prefix of the keys in which the server records the locks of its HTTP clients. */
    public static final String LOCK_MARKERS = ".locks/";

    private final RecipeNode node;
    private final Engine engine;
    private final ConfigStore config;
    private final String actor;

    public Operations(Coordination zab, String actor) {
        this(RecipeNode.of(zab), actor);
    }

    Operations(RecipeNode node, String actor) {
        this.node = node;
        this.engine = node.engine();
        this.config = engine.config();
        this.actor = actor;
    }

    /** Performs an action without a filter. */
    public CompletableFuture<?> perform(
            OperatorAction action, String name, long seen, long to, @Nullable String value) {
        return perform(action, name, seen, to, value, "");
    }

    /**
     * Performs an action, unless its target has changed since the operator saw it.
     *
     * @param seen the token, message id, list position or current revision that the operator saw; 0 for a key that does not exist
     * @param to the revision that a rollback restores
     * @param value the text to set
     * @param filter text that the causes of the selected dead letters contain
     */
    public CompletableFuture<?> perform(
            OperatorAction action, String name, long seen, long to, @Nullable String value, String filter) {
        if (action != OperatorAction.BUDGET) {
            Checks.require(Checks.name("name", name));
        }
        refuseUnused(action, "seen", seen != ABSENT);
        refuseUnused(action, "to", to != ABSENT);
        refuseUnused(action, "value", value != null && !value.isEmpty());
        refuseUnused(action, "filter", !filter.isEmpty());
        return switch (action) {
            case BUDGET, QUOTA ->
                setLimit(action, name, Objects.toString(value, "").strip());
            case TRIGGER -> onJob(ActionNames.of(action, name, seen), name, JobControl::trigger);
            case PAUSE -> onJob(ActionNames.of(action, name, seen), name, JobControl::pause);
            case RESUME -> onJob(ActionNames.of(action, name, seen), name, JobControl::resume);
            case REMOVE -> onJob(ActionNames.of(action, name, seen), name, JobControl::remove);
            case END ->
                endRun(name, required(seen, "the run's token"))
                        .thenAccept(ended -> check(ended, RefusedException.STALE, "That run has already ended"));
            case RELEASE, RELEASE_NOW ->
                release(action, name, required(seen, "the hold's token")).thenApply(release -> {
                    check(release.ended(), RefusedException.STALE, "That hold has already ended");
                    return release;
                });
            case REDRIVE -> onDeadLetter(action, name, required(seen, "the message's id"), WorkQueue::redrive);
            case DISCARD -> onDeadLetter(action, name, required(seen, "the message's id"), WorkQueue::discard);
            case REDRIVE_ALL, DISCARD_ALL ->
                onDeadLetters(
                        action,
                        new DeadLetters(name, filter, required(seen, "the value from the list of dead letters")));
            case RETRY -> retryNow(name, required(seen, "the message's id"));
            case SET -> setText(name, required(seen, "the key's revision, or 0 for a new key"), value);
            case ROLLBACK -> rollback(name, required(seen, "the key's revision, or 0 for a deleted key"), to);
        };
    }

    private static void refuseUnused(OperatorAction action, String parameter, boolean given) {
        check(
                !given || action.takes(parameter),
                RefusedException.INVALID,
                "The action " + action + " does not take \"" + parameter + "\". Remove that parameter");
    }

    /** The name ":" selects the empty namespace, so that a forgotten name is an error. */
    private CompletableFuture<?> setLimit(OperatorAction action, String name, String size) {
        boolean quota = action == OperatorAction.QUOTA;
        check(
                quota || name.isEmpty(),
                RefusedException.INVALID,
                "The budget takes no name. To limit a namespace, set a quota");
        BudgetCommand command = quota
                ? new BudgetCommand.SetQuota(name.replaceFirst(":$", ""), Budgets.parse(size, "none"))
                : new BudgetCommand.SetBudget(Budgets.parse(size, "default"));
        return logged(
                ActionNames.of(action, name, ABSENT, ABSENT, size, ""),
                engine.process().submit(null, command, _ -> true));
    }

    private static long required(long seen, String what) {
        check(seen >= 0, RefusedException.INVALID, "The parameter \"seen\" is missing; use " + what);
        return seen;
    }

    private static void check(boolean condition, int status, String message) {
        if (!condition) {
            throw new RefusedException(status, message);
        }
    }

    // ---- Jobs, holds and dead letters

    public CompletableFuture<JobStatus> job(String name) {
        return engine.jobControl(name)
                .status()
                .thenApply(found -> found.orElseThrow(() ->
                        new RefusedException(RefusedException.NOT_FOUND, "There is no job " + Checks.quote(name))));
    }

    public CompletableFuture<Boolean> endRun(String name, long token) {
        return onJob(ActionNames.of(OperatorAction.END, name, token), name, job -> job.forceRelease(token));
    }

    private <T> CompletableFuture<T> onJob(
            String action, String name, Function<JobControl, CompletableFuture<T>> command) {
        return logged(action, job(name).thenCompose(_ -> command.apply(engine.jobControl(name))));
    }

    /**
     * @param ended false if no hold had the token
     * @param lingerMillis how long the lock stays taken for the hold's HTTP client; 0 if it is free
     */
    public record Release(boolean ended, long lingerMillis) {}

    /** @param action {@link OperatorAction#RELEASE} or {@link OperatorAction#RELEASE_NOW} */
    public CompletableFuture<Release> release(OperatorAction action, String name, long token) {
        boolean now = action == OperatorAction.RELEASE_NOW;
        return logged(
                        ActionNames.of(action, name, token),
                        onAnyKind(kinds(name), lock -> now ? lock.forceReleaseNow(token) : lock.forceRelease(token)))
                .thenApply(ended -> {
                    Linger linger = engine.process()
                            .callLocked(() -> node.parts().locks().lingerOf(name, token));
                    return new Release(ended, linger.begun() ? linger.millis() : 0);
                });
    }

    private List<Revocable> kinds(String name) {
        return List.of(engine.lock(name), engine.election(name), engine.semaphore(name, 1), engine.readWriteLock(name));
    }

    /** An operator knows only the name. A call for the wrong kind is refused and changes nothing. */
    private static <T> CompletableFuture<T> onAnyKind(
            List<Revocable> kinds, Function<Revocable, CompletableFuture<T>> call) {
        return call.apply(kinds.getFirst())
                .exceptionallyCompose(failure -> cause(failure) instanceof NameConflictException && kinds.size() > 1
                        ? onAnyKind(kinds.subList(1, kinds.size()), call)
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Void> onDeadLetter(
            OperatorAction action,
            String name,
            long id,
            BiFunction<WorkQueue<byte[]>, Long, CompletableFuture<Boolean>> command) {
        WorkQueue<byte[]> queue = engine.queue(name, Codec.bytes(), QueueOptions.inherited());
        return logged(ActionNames.of(action, name, id), command.apply(queue, id))
                .thenAccept(found -> check(found, RefusedException.NOT_FOUND, "The queue has no dead letter " + id));
    }

    private record Cleared(long count) {}

    private CompletableFuture<Cleared> onDeadLetters(OperatorAction action, DeadLetters letters) {
        String named = ActionNames.of(action, letters.queue(), letters.seen(), ABSENT, "", letters.filter());
        return logged(named, letters.clear(node, action == OperatorAction.REDRIVE_ALL))
                .thenApply(Cleared::new);
    }

    private CompletableFuture<Void> retryNow(String name, long id) {
        var retried = engine.process().submit(null, new RetryCommand.RetryNow(name, id), Boolean.class::cast);
        return logged(ActionNames.of(OperatorAction.RETRY, name, id), retried)
                .thenAccept(found -> check(
                        found,
                        RefusedException.NOT_FOUND,
                        "The queue has no message " + id + " that waits for a retry"));
    }

    /**
     * Deletes what a preview has described, and completes with the number of deleted entries.
     *
     * @param seen from the preview; newer messages, keys and work items stay
     */
    public CompletableFuture<Long> purge(Purge purge, long seen) {
        required(seen, "the value from the purge's preview");
        return logged(ActionNames.of(purge), purge.run(node, seen));
    }

    // ---- Settings

    /** @param warning why services may not accept the value; null if there is no reason to think so */
    public record Written(long revision, @Nullable String warning) {}

    /** Returns the members of the response to {@link #perform}. */
    public static Map<String, Object> response(String name, @Nullable Object result) {
        if (result instanceof Cleared cleared) {
            return Map.of("name", name, "count", cleared.count);
        } else if (result instanceof Release release) {
            return Map.of("name", name, "lingerMillis", release.lingerMillis);
        }
        String warning = result instanceof Written written ? written.warning : null;
        return warning == null ? Map.of("name", name) : Map.of("name", name, "warning", warning);
    }

    /**
     * Stores a value. Text gets the form of the key's last version, even if the key was deleted, so that its readers can
     * decode it.
     *
     * @param exact whether to store the bytes as they are
     */
    public CompletableFuture<Written> put(String key, long seen, byte[] value, boolean exact) {
        Txn txn = txn(key, seen);
        return logged(
                ActionNames.of(OperatorAction.SET, key, seen),
                config.history(key).thenCompose(versions -> {
                    byte[] earlier = versions.isEmpty()
                            ? new byte[0]
                            : versions.getFirst().value();
                    byte[] stored = exact ? value : Payload.encodeLike(earlier, value);
                    return commit(txn.put(key, stored))
                            .thenApply(revision -> new Written(revision, Payload.warnAboutType(earlier, stored)));
                }));
    }

    /** Completes with the revision, or 0 if the key did not exist. */
    public CompletableFuture<Long> delete(String key, long seen) {
        return logged(ActionNames.delete(key), commit(txn(key, seen).delete(key)));
    }

    private CompletableFuture<Written> setText(String key, long seen, @Nullable String text) {
        if (text == null) {
            throw new RefusedException(RefusedException.INVALID, "The parameter \"value\" is missing");
        }
        return config.get(key).thenCompose(current -> {
            byte[] earlier = current.map(Entry::value).orElse(new byte[0]);
            check(
                    Payload.isText(earlier),
                    RefusedException.INVALID,
                    "The value is binary, so its readers could not decode text. Roll it back, or use config put");
            check(
                    current.filter(Entry::isEphemeral).isEmpty(),
                    RefusedException.INVALID,
                    "The key is ephemeral, and would become permanent. Change it on the node that registered it");
            return refuseNumber(key, earlier)
                    .thenCompose(_ -> put(key, seen, text.getBytes(StandardCharsets.UTF_8), false));
        });
    }

    /** Four zero bytes may be empty text. They are a number if the key has had another binary value of that length. */
    private CompletableFuture<Void> refuseNumber(String key, byte[] value) {
        if (!Payload.isZero(value)) {
            return CompletableFuture.allOf();
        }
        return config.history(key)
                .thenAccept(
                        versions -> check(
                                versions.stream()
                                        .map(Entry::value)
                                        .allMatch(old -> old.length != Integer.BYTES || Payload.isText(old)),
                                RefusedException.INVALID,
                                "The value is a binary 0, so its readers could not decode text. Roll it back, or use config put"));
    }

    /** Unlike {@link ConfigStore#rollback}, this needs no condition and returns the revision. */
    public CompletableFuture<Long> rollback(String key, long seen, long to) {
        check(
                to > 0,
                RefusedException.INVALID,
                "The parameter \"to\" is missing; use a revision from the key's history");
        Txn txn = txn(key, seen);
        return logged(ActionNames.rollback(key, to), config.history(key).thenCompose(versions -> {
            Entry version = versions.stream()
                    .filter(each -> each.revision() == to)
                    .findFirst()
                    .orElseThrow(() -> new RefusedException(
                            RefusedException.NOT_FOUND, "The history of " + key + " has no revision " + to));
            return commit(txn.put(key, version.value()));
        }));
    }

    private Txn txn(String key, long seen) {
        check(
                !key.startsWith(LOCK_MARKERS),
                RefusedException.INVALID,
                "Keys under " + LOCK_MARKERS + " belong to the lock routes. Use another key");
        return seen == ABSENT ? config.txn() : config.txn().ifRevision(key, seen);
    }

    private static CompletableFuture<Long> commit(Txn txn) {
        return txn.commit().thenApply(result -> {
            check(
                    result.succeeded(),
                    RefusedException.STALE,
                    "Condition failed: the key does not have the expected revision");
            return result.revision();
        });
    }

    // ---- The log

    private <T> CompletableFuture<T> logged(String action, CompletableFuture<T> result) {
        return new Audit(actor).logOutcome(action, result);
    }
}
