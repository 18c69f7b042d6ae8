package io.zab.recipes.internal.process.config;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.PayloadTooLargeException;
import io.zab.concurrent.ZabFuture;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.config.Registration;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.ConfigCommand;
import io.zab.recipes.internal.format.command.ConfigCommand.Operation;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.format.config.Version;
import io.zab.recipes.internal.process.Outbox;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.SessionTask;
import io.zab.recipes.internal.process.SharedResult;
import io.zab.recipes.internal.process.StateListener;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The ephemeral keys that one process writes again in each new session, whenever they are absent, and whenever another
 * process has made them permanent. The last two writes require that the key is unchanged, so they overwrite no other writer.
 *
 * <p>An <em>edit</em> is a permanent version that has replaced this process's own version, or an edit. Only an edit
 * changes the registered value. Any other permanent version keeps its value only until the next session.
 */
final class Registrations implements StateListener {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RecipeProcess process;
    private final Set<Key> keys = new LinkedHashSet<>();
    /** The open registrations of each key, oldest first. The monitor guards the lists. */
    private final Map<String, List<Key>> byKey = new ConcurrentHashMap<>();

    private long count;

    Registrations(RecipeProcess process) {
        this.process = process;
        process.observe(this);
    }

    Registration add(String key, byte[] value) {
        return process.callLocked(() -> {
            process.requireOpen();
            // The random process id tells this registration from those of the peer's earlier processes.
            Key added = new Key(process.settings().processId() + ++count, key, value);
            keys.add(added);
            byKey.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(added);
            added.write();
            return added;
        });
    }

    /** Returns whether the key has an open registration. Any thread. */
    boolean has(String key) {
        return byKey.containsKey(key);
    }

    private @Nullable Key latestOf(String key) {
        List<Key> open = byKey.get(key);
        return open == null ? null : open.getLast();
    }

    /** Returns a completion after which the registrations have the values that the transaction wrote. Any thread. */
    RecipeHost.Completion adopting(List<Operation> operations, RecipeHost.Completion completion) {
        List<LongConsumer> outcomes = new ArrayList<>();
        process.runLocked(() -> operations.forEach(operation -> {
            if (operation instanceof Operation.Put put) {
                Key latest = latestOf(put.key());
                if (latest != null) {
                    outcomes.add(latest.beginPut(put.value()));
                }
            }
        }));
        return (result, failure) -> {
            outcomes.forEach(outcome -> outcome.accept(result instanceof Long revision ? revision : 0));
            completion.complete(result, failure);
        };
    }

    @Override
    public void afterRecord() {
        ConfigView.Revision changed =
                keys.isEmpty() ? null : process.views().keys().lastRevision();
        if (changed != null) {
            for (ConfigView.KeyChange change : changed.changes()) {
                onVersions(change.key(), List.of(change.before(), change.after()));
            }
        }
    }

    @Override
    public void afterRestore() {
        if (process.views().restoresAnswers()) {
            List.copyOf(keys).forEach(Key::checkPresence);
        }
    }

    /** @param versions consecutive versions of the key, the current one last */
    private void onVersions(String key, List<Version> versions) {
        Key latest = latestOf(key);
        if (latest != null) {
            latest.observe(versions);
        }
    }

    @Override
    public void onSession() {
        List.copyOf(keys).forEach(Key::write);
    }

    @Override
    public void onClose(NodeClosedException closed) {
        List.copyOf(keys).forEach(key -> key.end(closed));
    }

    private final class Key implements Registration {
        private final long id;
        private final String key;
        private final Runnable onServerChange = this::checkPresence;
        private final SharedResult<Long> registered = new SharedResult<>(process);
        private byte[] value;
        /** Orders the calls that change the value, because a put sets it only when it completes. */
        private long calls;

        private long valueCall;
        /** The result of the updates that no write has carried yet. */
        private @Nullable SharedResult<Long> updated;
        /** The session of the last successful write; 0 before the first one. */
        private long writtenIn;
        /** The session of the last attempt, whose outcome may be unknown; 0 before the first one. */
        private long proposedIn;
        /** Whether the value must be written whatever the key has. */
        private boolean changed;
        /** Whether the key may be absent. */
        private boolean missing;
        /** Whether a transaction may have written the key. Its version then has no registration's id. */
        private boolean unmarked;

        /** The revision of the last successful write. */
        private long writtenAt;
        /** A later, permanent version, which must become ephemeral. */
        private @Nullable Version foreign;
        /** The last edit since that write. The key may have changed again. */
        private @Nullable Version edit;

        private boolean writing;
        private boolean inFlight;
        private boolean warned;
        private @Nullable Throwable endedBecause;

        Key(long id, String key, byte[] value) {
            this.id = id;
            this.key = key;
            this.value = value;
        }

        void observe(List<Version> versions) {
            for (int i = 1; i < versions.size(); i++) {
                if (isEdit(versions.get(i - 1), versions.get(i))) {
                    edit = versions.get(i);
                }
            }
            Version version = versions.getLast();
            if (!version.present()) {
                missing = true;
                write();
            } else if (version.session() != 0) {
                foreign = null;
            } else if (version.revision() > writtenAt) {
                foreign = version;
                write();
            }
        }

        private boolean isEdit(Version before, Version after) {
            boolean wasOwn = before.session() != 0 && (before.session() == writtenIn || before.session() == proposedIn);
            return after.present()
                    && after.session() == 0
                    && after.revision() > writtenAt
                    && (wasOwn || isLastEdit(before));
        }

        private boolean isLastEdit(Version version) {
            return edit != null && edit.revision() == version.revision();
        }

        /** Writes the key, unless the current session has written its value and the key has not been absent or permanent since. */
        void write() {
            boolean current =
                    isWritten() && writtenIn == process.session().id() && !changed && !missing && foreign == null;
            if (!writing && !current && keys.contains(this)) {
                writing = true;
                SessionTask.run(process, this::propose, this::retry);
            }
        }

        private boolean isWritten() {
            return writtenIn != 0;
        }

        /** Returns false if the node has no room. */
        private boolean propose(long session) {
            if (!keys.contains(this)) {
                return true;
            }
            proposedIn = session;
            boolean carriesChange = changed;
            boolean yields = isWritten() && !changed;
            if (yields && edit != null) {
                value = edit.value();
            }
            Version adopted =
                    yields && foreign != null && (writtenIn == session || isLastEdit(foreign)) ? foreign : null;
            boolean conditional = adopted != null || (writtenIn == session && !changed);
            unmarked |= conditional;
            ConfigCommand command = conditional
                    ? new ConfigCommand.Commit(
                            session,
                            List.of(
                                    new Operation.IfRevision(key, adopted == null ? 0 : adopted.revision()),
                                    new Operation.Put(key, adopted == null ? value : adopted.value(), true)))
                    : new ConfigCommand.Register(session, id, key, value);
            SharedResult<Long> updates = updated;
            inFlight = process.tryPropose(Records.encode(command), (result, failure) -> {
                inFlight = false;
                if (result instanceof Long revision) {
                    onWritten(session, revision, updates);
                } else if (result instanceof Boolean) {
                    writing = false; // Another writer has the key.
                    forgetForeignUpTo(adopted == null ? 0 : adopted.revision());
                    write();
                } else if (endedBecause != null) {
                    registered.fail(endedBecause);
                    failUpdates(updates, new OutcomeUnknownException(String.valueOf(endedBecause.getMessage())));
                } else {
                    Throwable cause =
                            result instanceof Refusal refusal ? refusal.toException() : Objects.requireNonNull(failure);
                    changed |= carriesChange;
                    missing = true;
                    failUpdates(updates, stillTrying(cause));
                    retry(cause);
                }
            });
            if (inFlight) {
                updated = null;
                changed = false;
                missing &= adopted != null; // The key may have been deleted after that version.
            }
            return inFlight;
        }

        private void onWritten(long session, long revision, @Nullable SharedResult<Long> updates) {
            boolean first = !isWritten();
            writing = false;
            writtenIn = session;
            supersedeUpTo(revision);
            warned = false;
            registered.complete(revision);
            if (updates != null) {
                updates.complete(revision);
            }
            if (first) {
                follow();
            }
            write(); // The session or the value may have changed meanwhile.
        }

        /** Notes a successful write of this process, which outdates the earlier versions of other writers. */
        private void supersedeUpTo(long revision) {
            writtenAt = Math.max(writtenAt, revision);
            forgetForeignUpTo(revision);
            if (edit != null && edit.revision() <= revision) {
                edit = null;
            }
        }

        private void forgetForeignUpTo(long revision) {
            if (foreign != null && foreign.revision() <= revision) {
                foreign = null;
            }
        }

        /** A client or a restored node has missed versions, and needs them to recognize an edit. */
        private Query.Versions query() {
            return new Query.Versions(key, Limits.KEY_VERSIONS);
        }

        /** Lets a client's server report the changes of the key. */
        private void follow() {
            try {
                if (keys.contains(this)) {
                    process.views().follow(query(), onServerChange);
                }
            } catch (LimitExceededException _) {
                process.scheduler().after(RETRY_NANOS, this::follow);
            }
        }

        void checkPresence() {
            Answer answer = process.views().followed(query());
            if (answer.refusal() == null) {
                List<Version> history = answer.all(View.KeyVersion.class)
                        .map(View.KeyVersion::version)
                        .toList();
                onVersions(key, history.isEmpty() ? List.of(Version.ABSENT) : history.reversed());
            }
        }

        private OutcomeUnknownException stillTrying(Throwable cause) {
            return new OutcomeUnknownException("The new value of key " + Checks.quote(key)
                    + " may not be stored yet, and the registration keeps trying. Cause: " + cause.getMessage());
        }

        private void failUpdates(@Nullable SharedResult<Long> updates, Throwable cause) {
            if (updates != null) {
                updates.fail(cause);
            }
        }

        private void retry(Throwable failure) {
            writing = false;
            if (!isWritten()
                    && (failure instanceof PayloadTooLargeException || failure instanceof IllegalArgumentException)) {
                LOG.warn("Cannot register key {}: {}", Checks.quote(key), failure.getMessage());
                end(failure);
            } else if (!process.isClosed()) {
                failUpdates(updated, stillTrying(failure));
                updated = null;
                if (failure instanceof LimitExceededException) {
                    registered.failWaiting(failure); // The waiting caller may be the one that would free the memory.
                }
                if (!warned) {
                    warned = true;
                    LOG.warn("Cannot register key {} yet; trying again: {}", Checks.quote(key), failure.getMessage());
                }
                process.scheduler().after(RETRY_NANOS, this::write);
            }
        }

        void end(Throwable why) {
            if (!keys.remove(this)) {
                return;
            }
            byKey.computeIfPresent(key, (_, open) -> open.remove(this) && open.isEmpty() ? null : open);
            endedBecause = why;
            // A write in flight decides the result, because a watcher may have seen its key already.
            if (!inFlight) {
                registered.fail(why);
            }
            failUpdates(updated, why);
            process.views().unfollow(query(), onServerChange);
            // A write whose outcome is unknown may have created the key too.
            if (proposedIn != 0) {
                unregister(id);
            }
            if (unmarked) {
                unregister(0);
            }
            // An earlier registration of this process takes over what this one has not done.
            if (!process.isClosed() && (missing || inFlight || !isWritten())) {
                onVersions(key, List.of(Version.ABSENT));
            }
        }

        private void unregister(long registration) {
            process.outbox().send(Records.encode(new ConfigCommand.Unregister(key, registration)), Outbox.Waiter.NONE);
        }

        /** Returns the action for the end of a put, which gets its revision, or 0 if it was not applied. */
        LongConsumer beginPut(byte[] next) {
            long call = ++calls;
            unmarked = true;
            return revision -> {
                boolean applied = revision != 0;
                supersedeUpTo(revision);
                if (endedBecause != null && !process.isClosed()) {
                    unregister(0); // The put may have waited for a session until after the close.
                } else if (applied && call > valueCall) {
                    valueCall = call;
                    value = next;
                    changed |= inFlight; // That write has the earlier value.
                } else if (applied) {
                    changed = true; // The put has overwritten a later update.
                    write();
                }
            };
        }

        @Override
        public CompletableFuture<Long> update(byte[] next) {
            Refusal refusal = Checks.value(next);
            if (refusal != null) {
                return ZabFuture.failed(refusal.toException());
            }
            NotAppliedException inApply = process.host().refuseInApply();
            if (inApply != null) {
                return ZabFuture.failed(inApply);
            }
            byte[] copy = next.clone();
            int bytes = Records.encode(new ConfigCommand.Register(0, id, key, copy)).length;
            int limit = process.settings().payloadBytesMax().getAsInt();
            if (bytes > limit) {
                return ZabFuture.failed(new PayloadTooLargeException("Not applied: the request has " + bytes
                        + " bytes, and the limit is " + limit + ". Register a smaller value"));
            }
            return process.callLocked(() -> {
                if (endedBecause != null) {
                    return ZabFuture.failed(
                            process.isClosed()
                                    ? process.closedException()
                                    : new NotAppliedException("Not applied: the registration of key "
                                            + Checks.quote(key) + " has ended. Register the key again"));
                }
                valueCall = ++calls;
                value = copy;
                changed = true;
                SharedResult<Long> result = updated == null ? new SharedResult<>(process) : updated;
                updated = result;
                write();
                return result.subscribe();
            });
        }

        @Override
        public CompletableFuture<Long> registered() {
            return registered.subscribe();
        }

        @Override
        public void close() {
            process.runLocked(
                    () -> end(new CancellationException("The registration was closed before its key was written")));
        }
    }
}
