package io.zab.recipes.internal.process.lock;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.MountHost;
import io.zab.recipes.election.LeaderInfo;
import io.zab.recipes.election.LeaderWatch;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.StateListener;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The listeners for election leaders on one process. A watch compares the state with what it last delivered, so it has no
 * queue, and a snapshot is like any other change.
 */
final class LeaderWatches implements StateListener {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long NOTHING_DELIVERED = -1;

    private final RecipeProcess process;
    private final Map<String, Set<Watch>> byName = new LinkedHashMap<>();
    /** New watches wait for a read, so that a node which replays its log reports no former leader. */
    private final Set<Watch> starting = new LinkedHashSet<>();

    private boolean reading;

    LeaderWatches(RecipeProcess process) {
        this.process = process;
        process.observe(this);
    }

    /** Any thread. */
    LeaderWatch watch(String name, Consumer<Optional<LeaderInfo>> listener) {
        return process.callLocked(() -> {
            process.requireOpen();
            Watch watch = new Watch(name, listener);
            process.views().follow(watch.query, watch.onChange);
            starting.add(watch);
            if (!reading) {
                read();
            }
            return watch;
        });
    }

    private void read() {
        reading = !starting.isEmpty() && !process.isClosed();
        if (!reading) {
            return;
        }
        List<Watch> covered = new ArrayList<>(starting);
        // On a client, the answer to any query also follows the first answers of all earlier subscriptions.
        process.views()
                .read(
                        covered.getFirst().query,
                        MountHost.Lane.CONTROL,
                        process.settings().proposeTimeout(),
                        (_, failure) -> {
                            if (failure == null) {
                                covered.forEach(Watch::begin);
                                read();
                            } else {
                                process.scheduler().after(RETRY_NANOS, this::read);
                            }
                        });
    }

    @Override
    public void afterRecord() {
        for (String name : process.views().changedLocks()) {
            byName.getOrDefault(name, Set.of()).forEach(Watch::wake);
        }
    }

    @Override
    public void afterRestore() {
        byName.values().forEach(watches -> watches.forEach(Watch::wake));
    }

    private final class Watch implements LeaderWatch {
        private final String name;
        private final Query.LeaderOf query;
        private final Runnable onChange = this::wake;
        private final Consumer<Optional<LeaderInfo>> listener;
        /** The token of the leader in the last call; 0 if there was no leader. */
        private long delivered = NOTHING_DELIVERED;
        /** Whether a call is queued or running. */
        private boolean busy;

        private boolean closed;

        Watch(String name, Consumer<Optional<LeaderInfo>> listener) {
            this.name = name;
            this.query = new Query.LeaderOf(name);
            this.listener = listener;
        }

        void begin() {
            if (starting.remove(this)) {
                byName.computeIfAbsent(name, _ -> new LinkedHashSet<>()).add(this);
                wake();
            }
        }

        private boolean isDue() {
            return !closed
                    && !process.isClosed()
                    && !starting.contains(this)
                    && !isSuspended()
                    && leaderToken() != delivered;
        }

        /** Returns whether a client's server has no memory for the watch, so that the leader is unknown. */
        private boolean isSuspended() {
            Refusal refusal = process.views().followed(query).refusal();
            return refusal != null && refusal.cause() == Refusal.Cause.LIMIT;
        }

        private Optional<LeaderInfo> leader() {
            return ElectionHandle.leaderIn(process.views().followed(query));
        }

        private long leaderToken() {
            return leader().map(LeaderInfo::token).orElse(0L);
        }

        void wake() {
            if (!busy && isDue()) {
                busy = true;
                process.host().dispatch(this::deliver);
            }
        }

        private void deliver() {
            process.callLocked(this::nextCall).ifPresent(Runnable::run);
        }

        private Optional<Runnable> nextCall() {
            busy = isDue();
            if (!busy) {
                return Optional.empty();
            }
            if (process.host().isSuspended()) {
                process.scheduler().after(RETRY_NANOS, () -> process.host().dispatch(this::deliver));
                return Optional.empty();
            }
            Optional<LeaderInfo> leader = leader();
            delivered = leaderToken();
            return Optional.of(() -> callListener(leader));
        }

        private void callListener(Optional<LeaderInfo> leader) {
            try {
                listener.accept(leader);
            } catch (Throwable t) {
                LOG.warn("A listener of {} threw an exception; the watch continues", Kind.ELECTION.named(name), t);
            }
            process.runLocked(() -> {
                busy = false;
                wake();
            });
        }

        @Override
        public void close() {
            process.runLocked(() -> {
                closed = true;
                process.views().unfollow(query, onChange);
                starting.remove(this);
                byName.computeIfPresent(
                        name, (_, watches) -> watches.remove(this) && watches.isEmpty() ? null : watches);
            });
        }
    }
}
