package io.zab.recipes.internal.client;

import io.zab.MountHost;
import io.zab.recipes.internal.state.Sessions;
import io.zab.recipes.internal.state.Timers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What the recipes do on the cluster's leader: tick the clock, suspect sessions, and release those of ended processes.
 */
final class LeaderDuties {
    private static final long TICK_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** While timers are pending, a restart of all nodes loses at most this much cluster time. */
    private static final long TICK_GAP_MAX_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** A refused connection counts for this many follower timeouts, which covers the election of a new leader. */
    private static final int GONE_TIMEOUTS = 3;

    private static final int PENDING_SUSPICIONS_MAX = 256;

    private record Gone(Sessions.Command.ReleaseGone command, long until) {}

    /**
     * One uninterrupted period as a ready leader. A request that completes late changes only the term that sent it. An
     * epoch has several terms if its leader was not ready for a while.
     */
    private static final class Term {
        final long epoch;
        /** Cluster time minus the local clock. It is fixed for the term: rebasing could fire a timer early. */
        final long offset;

        final Set<Integer> toSuspect = new TreeSet<>();
        final Set<Integer> suspecting = new TreeSet<>();
        final Set<Integer> releasing = new TreeSet<>();
        boolean ticking;
        long tickedAt;
        Scheduler.@Nullable Alarm nextTick;

        Term(long epoch, long offset, long now) {
            this.epoch = epoch;
            this.offset = offset;
            this.tickedAt = now - TICK_GAP_NANOS;
        }
    }

    private final Client client;
    private final Map<Integer, Gone> gone = new TreeMap<>();
    private @Nullable Term term;
    private long lastTick;
    private long lastTickAppliedAt;

    LeaderDuties(Client client) {
        this.client = client;
    }

    boolean isLeading() {
        return term != null;
    }

    void begin(long epoch) {
        Term begun = new Term(
                epoch,
                client.state().timers().time() - lastTickAppliedAt,
                client.scheduler().now());
        term = begun;
        // This leader does not know which failures its predecessor saw, so it suspects every session.
        if (client.port().isActive()) {
            begun.toSuspect.add(Sessions.ALL_PEERS);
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
        long tick = client.state().timers().lastTick();
        if (restored || tick != lastTick) {
            lastTick = tick;
            lastTickAppliedAt = client.scheduler().now();
        }
        scheduleTick();
    }

    // ---- Ticks

    /** Returns the local time of the next tick; {@link Long#MAX_VALUE} if no timer needs one. */
    private long tickDue(Term current) {
        long due = client.state().timers().nextDue();
        return due == Long.MAX_VALUE
                ? due
                : Math.max(
                        current.tickedAt + TICK_GAP_NANOS,
                        Math.min(due - current.offset, current.tickedAt + TICK_GAP_MAX_NANOS));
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
            current.nextTick = client.scheduler().at(due, () -> tick(current));
        }
    }

    private void tick(Term current) {
        current.nextTick = null;
        long seen = client.state().zxid();
        long now = client.scheduler().now();
        if (isCurrent(current) && tickDue(current) <= now) {
            current.ticking = true;
            current.tickedAt = now;
            byte[] tick = client.state().timers().encode(new Timers.Tick(current.epoch, now + current.offset, seen));
            propose(tick, (result, failure) -> {
                current.ticking = false;
                scheduleTick();
            });
        }
        scheduleTick();
    }

    // ---- Sessions

    /**
     * Suspects a follower that is being synchronised. It may be a new process. Or its state machine may be stalled, and
     * then it cannot propose until it has caught up, not even to replace a session whose lease has run out.
     */
    void suspect(int peer) {
        if (term != null) {
            term.toSuspect.add(peer);
            // Suspicions wait while the mount is not active, and any number of observers may come and go meanwhile.
            if (term.toSuspect.size() > PENDING_SUSPICIONS_MAX) {
                term.toSuspect.clear();
                term.toSuspect.add(Sessions.ALL_PEERS);
            }
        }
    }

    void onPeerGone(int peer, long appliedZxid) {
        long lifetime =
                GONE_TIMEOUTS * client.settings().timeouts().followerTimeout().toNanos();
        gone.put(
                peer,
                new Gone(
                        new Sessions.Command.ReleaseGone(peer, appliedZxid),
                        client.scheduler().now() + lifetime));
        if (term != null) {
            releaseGone(term);
        }
    }

    private void patrol(Term current) {
        if (!isCurrent(current)) {
            return;
        }
        releaseGone(current);
        int self = client.settings().self().value();
        for (Sessions.Session session :
                client.state().sessions().matching(each -> !each.isSuspected() && each.peer() != self)) {
            if (!current.suspecting.contains(session.peer()) && !client.port().isReachable(session.peer())) {
                current.toSuspect.add(session.peer());
            }
        }
        if (client.port().isActive()) {
            List.copyOf(current.toSuspect).forEach(peer -> proposeSuspicion(current, peer));
        }
        client.scheduler().after(client.settings().timeouts().heartbeat().toNanos(), () -> patrol(current));
    }

    private void proposeSuspicion(Term current, int peer) {
        if (current.suspecting.add(peer)) {
            current.toSuspect.remove(peer);
            propose(client.state().sessions().encode(new Sessions.Command.Suspect(peer)), (result, failure) -> {
                current.suspecting.remove(peer);
                if (failure != null) {
                    current.toSuspect.add(peer);
                }
            });
        }
    }

    private void releaseGone(Term current) {
        long now = client.scheduler().now();
        gone.values().removeIf(each -> each.until() <= now);
        gone.forEach((peer, each) -> {
            if (!client.state().sessions().releasedBy(each.command()).isEmpty() && current.releasing.add(peer)) {
                propose(
                        client.state().sessions().encode(each.command()),
                        (result, failure) -> current.releasing.remove(peer));
            }
        });
    }

    private void propose(byte[] record, Port.Completion completion) {
        client.port().propose(record, MountHost.Lane.CONTROL, client.settings().proposeTimeout(), completion);
    }
}
