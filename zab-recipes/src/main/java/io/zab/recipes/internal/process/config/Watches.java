package io.zab.recipes.internal.process.config;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.MountHost;
import io.zab.NodeClosedException;
import io.zab.concurrent.Pinned;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watch;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.format.config.PrefixIndex;
import io.zab.recipes.internal.format.config.Revisions;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.StateListener;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The watches of one process. A watch is a cursor over the replicated change log, so it buffers nothing. A watcher that
 * falls behind the log's trim point gets a reset.
 *
 * <p>A record visits only the cursors whose prefix it changes. An idle cursor reads its revision from {@link #checked}.
 */
final class Watches implements StateListener {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The most revisions that a watcher receives before other callbacks have a turn. */
    private static final int REVISIONS_PER_TURN = 256;

    private static final long UNCHANGED = -1;

    private final RecipeProcess process;
    private final KeyReads keys;
    private final PrefixIndex<Cursor> cursors = new PrefixIndex<>();
    /** Every cursor has been notified of the changes under its prefix up to this zxid. */
    private volatile long checked;

    Watches(RecipeProcess process, KeyReads keys) {
        this.process = process;
        this.keys = keys;
        process.observe(this);
    }

    Watch add(String prefix, OptionalLong afterRevision, Watcher watcher) {
        Cursor cursor = new Cursor(
                Objects.requireNonNull(prefix, "prefix"), afterRevision, Objects.requireNonNull(watcher, "watcher"));
        process.runLocked(() -> {
            process.requireOpen();
            process.views().follow(new Query.Prefix(prefix), cursor.onServerChange);
            cursors.add(prefix, cursor);
            if (keys.store() == null || afterRevision.isEmpty() || afterRevision.getAsLong() > checked) {
                cursor.awaitCurrentState();
            } else {
                cursor.begin();
            }
        });
        return cursor;
    }

    @Override
    public void afterRecord() {
        ConfigView.Revision changed = keys.lastRevision();
        if (changed != null) {
            Set<String> prefixes = new LinkedHashSet<>();
            collectPrefixes(changed, prefixes);
            notifyCursors(prefixes);
        }
        checked = process.views().zxid();
    }

    @Override
    public void afterRestore() {
        ConfigView view = keys.store();
        if (view == null || checked < view.trimmedThrough() || process.host().isSuspended()) {
            cursors.all().forEach(Cursor::onChange);
        } else {
            Set<String> prefixes = new LinkedHashSet<>();
            Revisions log = view.log();
            for (ConfigView.Revision row = log.after(checked); row != null; row = log.after(row.zxid())) {
                collectPrefixes(row, prefixes);
            }
            notifyCursors(prefixes);
        }
        checked = process.views().zxid();
    }

    private void collectPrefixes(ConfigView.Revision changed, Set<String> into) {
        for (ConfigView.KeyChange change : changed.changes()) {
            cursors.collectPrefixesOf(change.key(), into);
        }
    }

    private void notifyCursors(Set<String> prefixes) {
        prefixes.forEach(prefix -> cursors.get(prefix).forEach(Cursor::onChange));
    }

    @Override
    public void onClose(NodeClosedException closed) {
        cursors.all().forEach(Cursor::close);
    }

    /** An open cursor waits for its read barrier, has one turn dispatched, is idle, or is refused until the next link. */
    private final class Cursor implements Watch {
        private final String prefix;
        private final Watcher watcher;

        /** A client's views still have the zxid of the record before the change. */
        private final Runnable onServerChange = () -> {
            checked = process.views().zxid();
            onChange();
        };
        /**
         * Guards the next three fields, so that {@link #close} either precedes a call and prevents it, or follows it
         * and counts it. No other lock is taken under it.
         */
        private final Object position = new Object();

        private long revision;
        private boolean idle;
        private boolean closed;

        /** Written by the turns, and under the monitor while none is dispatched. */
        private boolean needsReset;
        /**
         * The prefix did not change between the view of the latest turn and this revision, and did change later; or
         * {@link #UNCHANGED}. Guarded by the monitor.
         */
        private long changedAfter = UNCHANGED;

        /** The watcher may have seen a wrong state, so it gets a reset once the node serves. Guarded by the monitor. */
        private boolean inDoubt;

        /** The token does not permit the prefix, which the subscription reports. Guarded by the monitor. */
        private boolean refused;

        Cursor(String prefix, OptionalLong afterRevision, Watcher watcher) {
            this.prefix = prefix;
            this.watcher = watcher;
            this.revision = afterRevision.orElse(0);
            this.needsReset = afterRevision.isEmpty();
        }

        // ---- Under the monitor

        void awaitCurrentState() {
            if (isClosed()) {
                return;
            }
            process.host()
                    .readBarrier(MountHost.Lane.PRIORITY, process.settings().proposeTimeout(), (_, failure) -> {
                        if (failure == null) {
                            begin();
                        } else {
                            process.scheduler().after(RETRY_NANOS, this::awaitCurrentState);
                        }
                    });
        }

        void begin() {
            needsReset |= inDoubt;
            inDoubt = false;
            long seen = revision();
            ConfigView store = keys.store();
            // Waiting for a revision that the cluster has not reached would skip the changes before it.
            needsReset = needsReset || seen > checked || (store != null && store.mayHaveLost(seen));
            changedAfter = UNCHANGED;
            // A server reports further changes only after a fetch.
            proceed(!needsReset && seen == checked && store != null);
        }

        void onChange() {
            inDoubt |= process.host().isSuspended();
            if (changedAfter == UNCHANGED) {
                changedAfter = checked;
            }
            if (stopIdling() || refused) {
                refused = false;
                dispatchTurn();
            }
        }

        /** @param caughtUp whether the watcher has received everything in the view of the latest turn */
        private void proceed(boolean caughtUp) {
            if (caughtUp && changedAfter == UNCHANGED) {
                Pinned.runLocked(position, () -> idle = !closed);
            } else if (caughtUp ? moveTo(Math.max(changedAfter, revision())) : !isClosed()) {
                dispatchTurn();
            }
        }

        private void dispatchTurn() {
            if (inDoubt) {
                awaitCurrentState();
                return;
            }
            changedAfter = UNCHANGED;
            keys.fetchTurn(new Query.Changes(prefix, revision(), needsReset), (result, _) -> {
                if (result instanceof KeyReads.Turn turn) {
                    needsReset = turn.reset();
                    dispatchTurn(turn.view(), turn.isLatest());
                } else if (result == null) {
                    process.scheduler().after(RETRY_NANOS, () -> proceed(false));
                } else {
                    refused = true;
                }
            });
        }

        private void dispatchTurn(ConfigView view, boolean isLatest) {
            process.host().dispatch(() -> {
                boolean caughtUp = false;
                try {
                    caughtUp = deliver(view) && isLatest;
                } finally {
                    boolean isCaughtUp = caughtUp;
                    process.runLocked(() -> proceed(isCaughtUp));
                }
            });
        }

        // ---- One turn, without the monitor

        /** Returns whether the watcher has received everything in the view. */
        private boolean deliver(ConfigView view) {
            if (isClosed()) {
                return false;
            }
            long seen = revision();
            if (needsReset || seen < view.trimmedThrough()) {
                Runnable reset = resetFrom(view);
                needsReset = false;
                return call(view.revision(), reset);
            }
            int delivered = 0;
            for (ConfigView.Revision row : view.revisionsAfter(seen, prefix)) {
                if (row.touches(prefix) && (delivered++ == REVISIONS_PER_TURN || !call(row.zxid(), changesOf(row)))) {
                    return false;
                }
            }
            return moveTo(view.revision());
        }

        private Runnable resetFrom(ConfigView view) {
            if (watcher instanceof ViewWatcher direct) {
                return () -> direct.onReset(view);
            }
            List<Entry> entries = view.list(prefix, "", Integer.MAX_VALUE);
            return () -> watcher.onReset(entries);
        }

        private Runnable changesOf(ConfigView.Revision row) {
            if (watcher instanceof ViewWatcher direct) {
                return () -> direct.onRevision(row);
            }
            List<Change> changes = List.copyOf(row.under(prefix));
            return () -> watcher.onChanges(changes);
        }

        /** Counts the revision as delivered and calls the watcher; does neither, and returns false, after a close. */
        private boolean call(long at, Runnable callback) {
            if (!moveTo(at)) {
                return false;
            }
            try {
                callback.run();
            } catch (Throwable e) {
                LOG.warn(
                        "The watcher of prefix {} threw an exception at revision {}; the watch continues",
                        Checks.quote(prefix),
                        at,
                        e);
            }
            return true;
        }

        // ---- Position; any thread

        /** Returns false, and leaves the revision as it is, if the watch is closed. */
        private boolean moveTo(long next) {
            return Pinned.callLocked(position, () -> {
                if (!closed) {
                    revision = next;
                }
                return !closed;
            });
        }

        /** Stops following {@link #checked}, and returns whether the cursor was idle. */
        private boolean stopIdling() {
            return Pinned.callLocked(position, () -> {
                boolean wasIdle = idle;
                revision = revision();
                idle = false;
                return wasIdle;
            });
        }

        private boolean isClosed() {
            return Pinned.callLocked(position, () -> closed);
        }

        @Override
        public long revision() {
            return Pinned.callLocked(position, () -> idle ? checked : revision);
        }

        @Override
        public void close() {
            Pinned.runLocked(position, () -> {
                stopIdling();
                closed = true;
            });
            process.runLocked(() -> {
                cursors.remove(prefix, this);
                process.views().unfollow(new Query.Prefix(prefix), onServerChange);
            });
        }
    }
}
