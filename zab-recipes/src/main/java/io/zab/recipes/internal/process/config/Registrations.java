package io.zab.recipes.internal.process.config;

import io.zab.NodeClosedException;
import io.zab.PayloadTooLargeException;
import io.zab.recipes.Coordination;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.config.Registration;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.ConfigCommand;
import io.zab.recipes.internal.format.command.Records;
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
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ephemeral keys that one process writes again in each new session. */
final class Registrations implements StateListener {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RecipeProcess process;
    private final Set<Key> keys = new LinkedHashSet<>();
    /** The open registrations of each key, oldest first. */
    private final Map<String, List<Key>> byKey = new TreeMap<>();

    private long count;

    Registrations(RecipeProcess process) {
        this.process = process;
        process.observe(this);
    }

    Registration add(String key, byte[] value) {
        synchronized (process) {
            process.requireOpen();
            // The random process id tells this registration from those of the peer's earlier processes.
            Key added = new Key(process.settings().processId() + ++count, key, value);
            keys.add(added);
            byKey.computeIfAbsent(key, any -> new ArrayList<>(1)).add(added);
            added.write();
            return added;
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
        private final byte[] value;
        private final SharedResult<Long> registered = new SharedResult<>(process);
        /** The session of the last successful write; 0 before the first one, and -1 if it was replaced. */
        private long writtenIn;

        private boolean proposed;
        private boolean writing;
        private boolean inFlight;
        private boolean warned;
        private @Nullable Throwable endedBecause;

        Key(long id, String key, byte[] value) {
            this.id = id;
            this.key = key;
            this.value = value;
        }

        /** Writes the key, unless it has been written in the current session. */
        void write() {
            if (writing
                    || !keys.contains(this)
                    || (isWritten() && writtenIn == process.session().id())) {
                return;
            }
            writing = true;
            SessionTask.run(process, this::propose, this::retry);
        }

        private boolean isWritten() {
            return writtenIn != 0;
        }

        /** Returns false if the node has no room. */
        private boolean propose(long session) {
            if (!keys.contains(this)) {
                return true;
            }
            proposed = true;
            ConfigCommand command = new ConfigCommand.Register(session, id, key, value);
            inFlight = true;
            boolean accepted = process.tryPropose(Records.encode(command), (result, failure) -> {
                inFlight = false;
                if (result instanceof Long revision) {
                    onWritten(session, revision);
                } else if (endedBecause != null) {
                    registered.fail(endedBecause);
                } else {
                    retry(result instanceof Refusal refusal ? refusal.toException() : Objects.requireNonNull(failure));
                }
            });
            inFlight &= accepted;
            return accepted;
        }

        private void onWritten(long session, long revision) {
            writing = false;
            writtenIn = session;
            warned = false;
            registered.complete(revision);
            write(); // The session may have changed meanwhile.
        }

        private void retry(Throwable failure) {
            writing = false;
            if (!isWritten()
                    && (failure instanceof PayloadTooLargeException || failure instanceof IllegalArgumentException)) {
                LOG.warn("Cannot register key {}: {}", Checks.quote(key), failure.getMessage());
                end(failure);
            } else if (!process.isClosed()) {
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
            byKey.computeIfPresent(key, (any, open) -> open.remove(this) && open.isEmpty() ? null : open);
            endedBecause = why;
            // A write in flight decides the result, because a watcher may have seen its key already.
            if (!inFlight) {
                registered.fail(why);
            }
            // A write whose outcome is unknown may have created the key too.
            if (proposed) {
                process.outbox()
                        .send(Records.encode(new ConfigCommand.Unregister(key, id)), failure -> restoreEarlier());
            }
        }

        /** This registration may have replaced an earlier one of this process, which is still open. */
        private void restoreEarlier() {
            if (process.isClosed() || !isWritten()) {
                return;
            }
            byKey.getOrDefault(key, List.of()).stream()
                    .reduce((earlier, later) -> later)
                    .filter(latest -> latest.id - id < 0)
                    .ifPresent(Key::rewrite);
        }

        private void rewrite() {
            writtenIn = -1;
            write();
        }

        @Override
        public CompletableFuture<Long> registered() {
            return registered.subscribe();
        }

        @Override
        public void close() {
            synchronized (process) {
                end(new CancellationException("The registration was closed before its key was written"));
            }
        }
    }
}
