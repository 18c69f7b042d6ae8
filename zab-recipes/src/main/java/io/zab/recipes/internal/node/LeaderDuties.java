package io.zab.recipes.internal.node;

import io.zab.MountHost;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.format.command.ClientCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.SessionCommand;
import io.zab.recipes.internal.format.command.Tick;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.Scheduler;
import io.zab.recipes.internal.state.Clients;
import io.zab.recipes.internal.state.Timers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What the recipes do on the cluster's leader: tick the clock, suspect sessions, release those of ended processes, and
 * bring the mount to its newest version.
 */
public final class LeaderDuties {
    private static final long TICK_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** Keeps the apply thread from spending long on one tick. */
    private static final int TIMERS_PER_TICK = 4096;

    private static final long KEEP_TIME_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long KEEP_TIME_MAX_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int KEEP_TIME_DIVISOR = 10;
    /** A refused connection counts for this many follower timeouts, which covers the election of a new leader. */
    private static final int GONE_TIMEOUTS = 3;

    private static final int PENDING_SUSPICIONS_MAX = 256;

    /** The follower timeouts that observers get to find a new leader. Only a connected one can hold a version back. */
    private static final int RECONNECT_TIMEOUTS = 3;

    private static final long SERVER_LOST_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long VERSION_REQUEST_GAP_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Gone(SessionCommand.ReleaseGone command, long until) {}

    /**
     * One uninterrupted period as a ready leader. A request that completes late changes only the term that sent it. An
     * epoch has several terms if its leader was not ready for a while.
     */
    private static final class Term {
        final long epoch;

        final Set<Integer> toSuspect = new TreeSet<>();
        final Set<Integer> suspecting = new TreeSet<>();
        final Set<Integer> releasing = new TreeSet<>();
        final Map<Integer, Long> serverSeenAt = new TreeMap<>();
        boolean ticking;
        /** When the last tick was proposed; or applied, if it left timers for the next one. */
        long tickedAt;
        /** When this leader last began to synchronise a follower. It synchronises most of them before the term. */
        long syncedAt;

        boolean tickedSinceSync;
        long requestVersionAt;
        boolean upgrading;
        boolean patrolPlanned;
        Scheduler.@Nullable Alarm nextTick;

        Term(long epoch, long now) {
            this.epoch = epoch;
            this.syncedAt = now;
            this.tickedAt = now - TICK_GAP_NANOS;
        }
    }

    private final RecipeNode node;
    private final RecipeProcess process;
    private final Map<Integer, Gone> gone = new TreeMap<>();
    private @Nullable Term term;
    private long lastTick;
    /** Cluster time minus the local clock, as far as the applied ticks prove it. */
    private long knownOffset;

    private long ledEpoch;
    /** The offset that this node ticks with. It is fixed for {@link #ledEpoch}: rebasing could fire a timer early. */
    private long offset;

    LeaderDuties(RecipeNode node) {
        this.node = node;
        this.process = node.process();
    }

    boolean isLeading() {
        return term != null;
    }

    void begin(long epoch) {
        if (epoch != ledEpoch) {
            ledEpoch = epoch;
            offset = knownOffset;
        }
        Term begun = new Term(epoch, process.scheduler().now());
        term = begun;
        begun.requestVersionAt = afterReconnects();
        // This leader does not know which failures its predecessor saw, so it suspects every session.
        if (process.host().isActive()) {
            begun.toSuspect.add(SessionCommand.ALL_PEERS);
        }
        patrol(begun);
        scheduleTick();
    }

    void end() {
        term = null;
    }

    private boolean isCurrent(Term some) {
        return some.equals(term);
    }

    void afterChange(boolean restored) {
        Timers timers = node.state().timers();
        if (restored || timers.lastTick() != lastTick) {
            lastTick = timers.lastTick();
            long shown = timers.time() - process.scheduler().now();
            // A tick that was held back started no timer, so the offset from before it is still safe.
            knownOffset = timers.wasHeldBack() ? Math.max(knownOffset, shown) : shown;
        }
        if (term != null) {
            upgrade(term);
            // The record may have opened a session, but a standalone node has no peers to watch.
            if (!term.patrolPlanned && !process.host().isStandalone()) {
                planPatrol(term);
            }
        }
        scheduleTick();
    }

    // ---- Versions

    private long afterReconnects() {
        return process.scheduler().now()
                + RECONNECT_TIMEOUTS
                        * process.settings().timeouts().followerTimeout().toNanos();
    }

    /** Activates the newest version while all voters are up, so that its first use needs only a quorum. */
    private void upgrade(Term current) {
        if (node.state().version() == Records.VERSION || current.upgrading) {
            return;
        }
        long now = process.scheduler().now();
        byte[] upgrade = node.state().upgradeRecord(process.host().activeVersion());
        if (upgrade != null) {
            current.upgrading = true;
            propose(upgrade, (_, _) -> current.upgrading = false);
        } else if (!process.host().isActive() || now >= current.requestVersionAt) {
            current.requestVersionAt = now + VERSION_REQUEST_GAP_NANOS;
            process.host().requestVersion();
        }
    }

    // ---- Ticks

    /** Returns the local time of the next tick; {@link Long#MAX_VALUE} if no timer needs one. */
    private long tickDue(Term current) {
        long due = node.state().timers().nextDue();
        if (due == Long.MAX_VALUE) {
            return due;
        }
        long untilDue = due - offset - current.tickedAt;
        long gap = current.tickedSinceSync ? Math.min(untilDue, keepTimeGap(current, untilDue)) : 0;
        return current.tickedAt + Math.max(TICK_GAP_NANOS, gap);
    }

    /**
     * Returns how long the last tick may stay the latest while timers are pending. A node dates that tick from when it
     * applies it, so a node that replays it and then leads sets the timers back by its age. The gap is therefore short
     * while a follower may still be catching up, and when the next timer has little time left.
     */
    private static long keepTimeGap(Term current, long untilDue) {
        long gap = Math.min(current.tickedAt - current.syncedAt, untilDue) / KEEP_TIME_DIVISOR;
        return Math.clamp(gap, KEEP_TIME_MIN_NANOS, KEEP_TIME_MAX_NANOS);
    }

    private void scheduleTick() {
        Term current = term;
        if (current == null || current.ticking) {
            return;
        }
        long due = tickDue(current);
        if (due < (current.nextTick == null ? Long.MAX_VALUE : current.nextTick.at())) {
            if (current.nextTick != null) {
                current.nextTick.cancel();
            }
            current.nextTick = process.scheduler().at(due, () -> tick(current));
        }
    }

    private void tick(Term current) {
        current.nextTick = null;
        // The monitor is held, so the state that the tick refers to was applied before this reading of the clock.
        long now = process.scheduler().now();
        if (isCurrent(current) && tickDue(current) <= now) {
            current.ticking = true;
            current.tickedAt = now;
            current.tickedSinceSync = true;
            Timers timers = node.state().timers();
            Tick tick = timers.nextTick(current.epoch, now + offset, TIMERS_PER_TICK);
            boolean partial = tick.seen() < node.state().zxid();
            propose(Records.encode(tick), (_, _) -> {
                current.ticking = false;
                if (partial) {
                    // The pause lets slower followers keep up, so that their reads do not wait for several ticks.
                    current.tickedAt = process.scheduler().now();
                }
                scheduleTick();
            });
        }
        scheduleTick();
    }

    // ---- Sessions

    /**
     * Ticks for a follower that is being synchronised, and suspects it. It may be a new process. Or its state machine
     * may be stalled, and then it cannot propose until it has caught up, not even to replace a session whose lease has
     * run out.
     */
    void onFollowerSync(int peer) {
        if (term != null) {
            term.syncedAt = process.scheduler().now();
            term.tickedSinceSync = false;
            term.requestVersionAt = Math.min(term.requestVersionAt, afterReconnects());
            scheduleTick();
            term.toSuspect.add(peer);
            // Suspicions wait while the mount is not active, and any number of observers may come and go meanwhile.
            if (term.toSuspect.size() > PENDING_SUSPICIONS_MAX) {
                term.toSuspect.clear();
                term.toSuspect.add(SessionCommand.ALL_PEERS);
            }
            planPatrol(term);
        }
    }

    void onPeerGone(int peer, long appliedZxid) {
        long lifetime =
                GONE_TIMEOUTS * process.settings().timeouts().followerTimeout().toNanos();
        gone.put(
                peer,
                new Gone(
                        new SessionCommand.ReleaseGone(peer, appliedZxid),
                        process.scheduler().now() + lifetime));
        if (term != null) {
            releaseGone(term);
            planPatrol(term);
        }
    }

    private void planPatrol(Term current) {
        if (!current.patrolPlanned) {
            current.patrolPlanned = true;
            process.scheduler().after(process.settings().timeouts().heartbeat().toNanos(), () -> patrol(current));
        }
    }

    /** Runs once per heartbeat interval, and rests while no other node has a session or a client and nothing is pending. */
    private void patrol(Term current) {
        current.patrolPlanned = false;
        if (!isCurrent(current)) {
            return;
        }
        upgrade(current);
        releaseGone(current);
        int self = process.settings().self().value();
        Set<Integer> watched = new TreeSet<>();
        for (Session session : node.state().sessions().matching(each -> !each.isSuspected())) {
            watched.add(node.state().clients().nodeOf(session.peer()));
        }
        watched.remove(self);
        for (int peer : watched) {
            if (!current.suspecting.contains(peer) && !process.host().isReachable(peer)) {
                current.toSuspect.add(peer);
            }
        }
        detachFromLostServers(current, self);
        if (process.host().isActive()) {
            List.copyOf(current.toSuspect).forEach(peer -> proposeSuspicion(current, peer));
        }
        boolean rests = watched.isEmpty()
                && gone.isEmpty()
                && current.toSuspect.isEmpty()
                && current.suspecting.isEmpty()
                && node.state().version() == Records.VERSION
                && Set.of(self).containsAll(node.state().clients().servers());
        if (!rests) {
            planPatrol(current);
        }
    }

    /** A server detaches its own clients. This frees the rows of those that ended together with their server. */
    private void detachFromLostServers(Term current, int self) {
        Clients clients = node.state().clients();
        long now = process.scheduler().now();
        current.serverSeenAt.keySet().retainAll(clients.servers());
        for (int server : clients.servers()) {
            if (server == self || process.host().isReachable(server)) {
                current.serverSeenAt.remove(server);
            } else if (now - current.serverSeenAt.computeIfAbsent(server, _ -> now) >= SERVER_LOST_NANOS) {
                current.serverSeenAt.remove(server);
                propose(Records.encode(new ClientCommand.DetachAll(server)), (_, _) -> {});
            }
        }
    }

    private void proposeSuspicion(Term current, int peer) {
        if (current.suspecting.add(peer)) {
            current.toSuspect.remove(peer);
            propose(Records.encode(new SessionCommand.Suspect(peer)), (_, failure) -> {
                current.suspecting.remove(peer);
                if (failure != null) {
                    current.toSuspect.add(peer);
                }
            });
        }
    }

    private void releaseGone(Term current) {
        long now = process.scheduler().now();
        gone.values().removeIf(each -> each.until() <= now);
        gone.forEach((peer, each) -> {
            if (!node.state().sessions().releasedBy(each.command()).isEmpty() && current.releasing.add(peer)) {
                propose(Records.encode(each.command()), (_, _) -> current.releasing.remove(peer));
            }
        });
    }

    private void propose(byte[] record, RecipeHost.Completion completion) {
        process.host().propose(record, MountHost.Lane.URGENT, process.settings().proposeTimeout(), completion);
    }
}
