package io.zab.recipes.internal.config;

import io.zab.MountHost;
import io.zab.NodeClosedException;
import io.zab.recipes.Coordination;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Watch;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.internal.client.Client;
import io.zab.recipes.internal.client.Observer;
import io.zab.recipes.internal.state.Checks;
import io.zab.recipes.internal.state.PersistentMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watches of one node. A watch is a cursor over the replicated change log, so it buffers nothing. A watcher that
 * falls behind the log's trim point gets a reset.
 */
final class Watches implements Observer {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The most revisions that a watcher receives before other callbacks have a turn. */
    private static final int REVISIONS_PER_TURN = 256;

    private final Client client;
    private final ConfigState store;
    private final Set<Cursor> cursors = new LinkedHashSet<>();

    Watches(Client client, ConfigState store) {
        this.client = client;
        this.store = store;
        client.observe(this);
    }

    Watch add(String prefix, OptionalLong afterRevision, Watcher watcher) {
        Cursor cursor =
                new Cursor(Objects.requireNonNull(prefix, "prefix"), Objects.requireNonNull(watcher, "watcher"));
        synchronized (client) {
            client.requireOpen();
            cursors.add(cursor);
            cursor.revision = afterRevision.orElse(0);
            cursor.needsReset = afterRevision.isEmpty();
            if (cursor.needsReset || cursor.revision > client.state().zxid()) {
                cursor.busy = true;
                cursor.awaitCurrentState();
            } else {
                cursor.needsReset = store.view().mayHaveLost(cursor.revision);
                cursor.wake();
            }
        }
        return cursor;
    }

    @Override
    public void afterRecord() {
        ConfigView.Revision changed = store.lastRevision();
        if (changed == null) {
            return;
        }
        for (Cursor cursor : cursors) {
            if (!cursor.busy && changed.touches(cursor.prefix)) {
                cursor.wake();
            } else if (!cursor.busy) {
                // Advance even though no key under the prefix changed. Otherwise trimming the change log would force a
                // reset.
                cursor.revision = Math.max(cursor.revision, client.state().zxid());
            }
        }
    }

    @Override
    public void afterRestore() {
        cursors.forEach(Cursor::wake);
    }

    @Override
    public void onClose(NodeClosedException closed) {
        List.copyOf(cursors).forEach(Cursor::close);
    }

    private final class Cursor implements Watch {
        final String prefix;
        private final Watcher watcher;
        /** Written under the monitor while the cursor is idle, and by its one task while it is busy. */
        volatile long revision;

        boolean needsReset;
        boolean busy;
        private volatile boolean closed;

        Cursor(String prefix, Watcher watcher) {
            this.prefix = prefix;
            this.watcher = watcher;
        }

        void awaitCurrentState() {
            if (closed) {
                return;
            }
            client.port().readBarrier(MountHost.Lane.DIRECT, client.settings().proposeTimeout(), (reached, failure) -> {
                if (failure == null) {
                    // Waiting for a revision that the cluster has not reached would skip the changes before it.
                    needsReset |=
                            revision > client.state().zxid() || store.view().mayHaveLost(revision);
                    busy = false;
                    wake();
                } else {
                    client.scheduler().after(RETRY_NANOS, this::awaitCurrentState);
                }
            });
        }

        void wake() {
            ConfigView view = store.view();
            if (!busy && !closed && (needsReset || revision < view.revision())) {
                busy = true;
                client.port().dispatch(() -> {
                    try {
                        advance(view);
                    } finally {
                        synchronized (client) {
                            busy = false;
                            wake();
                        }
                    }
                });
            }
        }

        private void advance(ConfigView view) {
            if (needsReset || revision < view.trimmedThrough()) {
                needsReset = false;
                revision = view.revision();
                call(() -> watcher.onReset(view.list(prefix, "", Integer.MAX_VALUE)));
                return;
            }
            int delivered = 0;
            for (PersistentMap.Node<Long, ConfigView.Revision> row : view.log().from(revision + 1)) {
                if (closed || delivered == REVISIONS_PER_TURN) {
                    return;
                }
                revision = row.key();
                List<Change> changes = row.value().under(prefix, row.key());
                if (!changes.isEmpty()) {
                    delivered++;
                    call(() -> watcher.onChanges(changes));
                }
            }
            revision = view.revision();
        }

        private void call(Runnable callback) {
            try {
                if (!closed) {
                    callback.run();
                }
            } catch (RuntimeException e) {
                LOG.warn(
                        "The watcher of prefix {} threw an exception at revision {}; the watch continues",
                        Checks.quote(prefix),
                        revision,
                        e);
            }
        }

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public void close() {
            closed = true;
            synchronized (client) {
                cursors.remove(this);
            }
        }
    }
}
