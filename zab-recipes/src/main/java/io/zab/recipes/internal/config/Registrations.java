package io.zab.recipes.internal.config;

import io.zab.NodeClosedException;
import io.zab.PayloadTooLargeException;
import io.zab.recipes.Coordination;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.config.Registration;
import io.zab.recipes.internal.client.Client;
import io.zab.recipes.internal.client.Observer;
import io.zab.recipes.internal.client.Outbox;
import io.zab.recipes.internal.client.SessionTask;
import io.zab.recipes.internal.state.Checks;
import io.zab.recipes.internal.state.Refusal;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ephemeral keys that one node writes again in each new session. */
final class Registrations implements Observer {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Client client;
    private final ConfigState store;
    private final Set<Key> keys = new LinkedHashSet<>();

    Registrations(Client client, ConfigState store) {
        this.client = client;
        this.store = store;
        client.observe(this);
    }

    Registration add(String key, byte[] value) {
        synchronized (client) {
            client.requireOpen();
            Key added = new Key(key, value);
            keys.add(added);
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
        private final String key;
        private final byte[] value;
        private final CompletableFuture<Long> registered = new CompletableFuture<>();
        /** The sessions in which the last two writes were proposed. Either may own the key. */
        private long session;

        private long earlierSession;
        private boolean writing;
        private boolean written;
        private boolean warned;

        Key(String key, byte[] value) {
            this.key = key;
            this.value = value;
        }

        void write() {
            if (writing || !keys.contains(this)) {
                return;
            }
            writing = true;
            SessionTask.run(client, this::propose, this::retry);
        }

        private void propose(long current) {
            if (!keys.contains(this)) {
                return;
            }
            if (current != session) {
                earlierSession = session;
                session = current;
            }
            ConfigCommand command =
                    new ConfigCommand.Commit(current, List.of(new ConfigCommand.Operation.Put(key, value, true)));
            client.propose(store.encode(command), (result, failure) -> {
                if (result instanceof Long revision) {
                    onWritten(revision);
                } else {
                    retry(result instanceof Refusal refusal ? refusal.toException() : Objects.requireNonNull(failure));
                }
            });
        }

        private void onWritten(long revision) {
            writing = false;
            written = true;
            warned = false;
            client.port().dispatch(() -> registered.complete(revision));
            if (client.session().id() != session) {
                write();
            }
        }

        private void retry(Throwable failure) {
            writing = false;
            if (!written
                    && (failure instanceof LimitExceededException || failure instanceof PayloadTooLargeException)) {
                LOG.warn("Cannot register key {}: {}", Checks.quote(key), failure.getMessage());
                end(failure);
            } else if (!client.isClosed()) {
                if (!warned) {
                    warned = true;
                    LOG.warn("Cannot register key {} yet; trying again: {}", Checks.quote(key), failure.getMessage());
                }
                client.scheduler().after(RETRY_NANOS, this::write);
            }
        }

        /** Returns false if it had ended already. */
        boolean end(Throwable why) {
            boolean first = keys.remove(this);
            if (first && !written) {
                client.port().dispatch(() -> registered.completeExceptionally(why));
            }
            return first;
        }

        @Override
        public CompletableFuture<Long> registered() {
            return registered;
        }

        @Override
        public void close() {
            synchronized (client) {
                if (end(new CancellationException("The registration was closed before its key was written"))) {
                    unregister(earlierSession);
                    unregister(session);
                }
            }
        }

        private void unregister(long owner) {
            if (owner != 0) {
                client.outbox().send(store.encode(new ConfigCommand.Unregister(key, owner)), Outbox.Waiter.NONE);
            }
        }
    }
}
