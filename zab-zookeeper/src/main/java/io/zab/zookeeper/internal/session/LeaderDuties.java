package io.zab.zookeeper.internal.session;

import io.zab.collect.PersistentMap;
import io.zab.concurrent.RelayedLogger;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.Sessions;
import io.zab.zookeeper.internal.state.State;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** What the leader does for the cluster: it suspects silent owners, expires their sessions, and reaps nodes. */
public final class LeaderDuties {
    private static final Logger LOG = RelayedLogger.of(LeaderDuties.class);
    /** The follower timeouts that observers get to find a new leader. Only a connected one can hold a version back. */
    private static final int RECONNECT_TIMEOUTS = 3;

    private static final long VERSION_REQUEST_GAP = TimeUnit.SECONDS.toNanos(30);

    /** One uninterrupted period as the leader. Its timers start from zero. */
    private static final class Term {
        final long epoch;
        final PausableClock clock;
        final Reaper reaper;
        /** When this term first saw each suspicion. */
        Map<Long, Long> seenAt = new HashMap<>();

        final Set<Long> toSuspect = new HashSet<>();
        final Set<Long> expiring = new HashSet<>();
        long requestVersionAt;

        Term(long epoch, PausableClock clock, Reaper reaper) {
            this.epoch = epoch;
            this.clock = clock;
            this.reaper = reaper;
        }
    }

    private final Host host;
    private final Timing timing;
    private final Outbox outbox;
    private final Suspicions suspicions;
    private final Supplier<State> state;
    private @Nullable Term term;

    LeaderDuties(Host host, Timing timing, Outbox outbox, Suspicions suspicions, Supplier<State> state) {
        this.host = host;
        this.timing = timing;
        this.outbox = outbox;
        this.suspicions = suspicions;
        this.state = state;
    }

    public void onLeading(long epoch) {
        long now = host.nanoTime();
        Term begun = new Term(epoch, new PausableClock(now, timing.pause()), new Reaper(outbox, timing.reap(), now));
        begun.requestVersionAt = RECONNECT_TIMEOUTS * timing.followerTimeout();
        term = begun;
        // This leader does not know which failures its predecessor saw.
        state.get().sessions().owners().forEach(owner -> begun.toSuspect.add(owner.key()));
    }

    public void onNotLeading() {
        term = null;
    }

    /** A follower with a stalled state machine is synchronised again, and cannot propose until it has caught up. */
    public void onFollowerSync(int peer) {
        Term current = term;
        for (PersistentMap.Node<Long, Sessions.Owner> owner :
                state.get().sessions().owners()) {
            if (current != null && owner.value().peer() == peer) {
                current.toSuspect.add(owner.key());
            }
        }
    }

    void tick() {
        Term current = term;
        if (current == null) {
            return;
        }
        current.clock.advance(host.nanoTime(), true);
        long now = current.clock.elapsed();
        Map<Long, Long> seenAt = new HashMap<>();
        for (PersistentMap.Node<Long, Sessions.Owner> entry :
                state.get().sessions().owners()) {
            long id = entry.key();
            Sessions.Owner owner = entry.value();
            boolean flagged = current.toSuspect.remove(id);
            if (owner.suspicion() != 0) {
                long since = current.seenAt.getOrDefault(owner.suspicion(), now);
                seenAt.put(owner.suspicion(), since);
                expireOverdue(current, owner, now - since);
            } else if (owner.peer() != suspicions.peer() && (flagged || !host.isFollowedBy(owner.peer()))) {
                suspicions.suspect(id, () -> current.toSuspect.add(id));
            }
        }
        current.toSuspect.removeIf(id -> state.get().sessions().owners().get(id) == null);
        current.seenAt = seenAt;
        if (host.activeVersion() < State.VERSION && now >= current.requestVersionAt) {
            current.requestVersionAt = now + VERSION_REQUEST_GAP;
            host.requestVersion();
        }
        reap();
    }

    boolean isIdle() {
        Term current = term;
        return current == null
                || (state.get().sessions().owners().size() == 0
                        && host.activeVersion() == State.VERSION
                        && (state.get().tree().index().expiring().size() == 0
                                || !current.reaper.isDue(host.nanoTime() + timing.idleTick())));
    }

    /** Continues the scan for container and TTL nodes. Each tick does so too. */
    public void reap() {
        Term current = term;
        if (current != null) {
            current.reaper.tick(state.get().tree(), host.nanoTime(), host.wallMillis());
        }
    }

    private void expireOverdue(Term current, Sessions.Owner owner, long suspectedFor) {
        for (PersistentMap.Node<Long, Boolean> entry : owner.sessions()) {
            long id = entry.key();
            Sessions.Session session =
                    Objects.requireNonNull(state.get().sessions().byId().get(id));
            long timeout = TimeUnit.MILLISECONDS.toNanos(session.timeoutMillis());
            if (suspectedFor >= Timing.lease(timeout) + timeout && current.expiring.add(id)) {
                LOG.info(
                        "Expiring ZooKeeper session 0x{}: its node {} failed and its client did not reconnect within {} ms",
                        Long.toHexString(id),
                        owner.peer(),
                        session.timeoutMillis());
                Command expire = new Command.Expire(current.epoch, id, session.generation(), owner.suspicion());
                outbox.sendInBackground(() -> current.equals(term) ? expire : null, _ -> current.expiring.remove(id));
            }
        }
    }
}
