package io.zab.zookeeper.internal.session;

import io.zab.concurrent.RelayedLogger;
import io.zab.zookeeper.internal.state.AppliedCommand;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.Sessions;
import io.zab.zookeeper.internal.state.State;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Times the clients of this process, and holds the lease under which it may answer them.
 *
 * <p>If a linearizable read that began at t0 shows this owner unsuspected, no node had applied a later suspicion or move
 * at t0. The owner then sends until t0 + T/4, where T is the session's timeout. Whichever process expires the session
 * waits for T after the last moment at which a frame can have been sent. A client notices silence after 2T/3, so it knows
 * before its ephemeral nodes go. The remaining T/3 covers a delay of T/10 and clocks that are 10% fast or slow.
 */
public final class SessionOwner {
    private static final Logger LOG = RelayedLogger.of(SessionOwner.class);
    private static final long BARRIER_DEADLINE_MIN = TimeUnit.SECONDS.toNanos(1);

    private final Host host;
    private final Timing timing;
    private final long id;
    private final Outbox outbox;
    private final Barriers barriers;
    private final WriteWindow window;
    private final Suspicions suspicions;
    private final LeaderDuties leader;
    private final Transitions transitions;
    private final Map<Long, OwnedSession> owned = new LinkedHashMap<>();
    /** Stops only during a pause of the process. */
    private final PausableClock running;
    /** Also stops while this node cannot answer, so that such time ends no session. */
    private final PausableClock serving;

    private State state = State.INITIAL;
    private long epoch;
    private long lastEpoch;
    private long leaseStart;
    private long renewedAt;
    private long renewedZxid;
    private long readyAt;
    /** No session is silent before this time on the {@link #serving} clock. */
    private long firstSilentAt = Long.MAX_VALUE;
    /** No session has a shorter timeout. */
    private long shortestTimeout = Long.MAX_VALUE;

    private boolean resuming;
    private boolean suspectedSelf;

    /** Creates the owner of a new process. {@code onBarrier} runs after each barrier that has passed. */
    public SessionOwner(Host host, Timing timing, int peer, Runnable onBarrier) {
        this.host = host;
        this.timing = timing;
        this.id = ByteBuffer.wrap(host.randomBytes(Long.BYTES)).getLong();
        this.outbox = new Outbox(host);
        this.window = new WriteWindow(timing);
        this.barriers = new Barriers(host, Math.max(BARRIER_DEADLINE_MIN, timing.sessionMax() / 2), startedAt -> {
            renew(startedAt);
            window.onBarrierPassed(host.leaseNanoTime() - startedAt);
            onBarrier.run();
        });
        this.transitions = new Transitions(host, outbox);
        this.suspicions = new Suspicions(outbox, id, peer);
        long now = host.nanoTime();
        this.running = new PausableClock(now, timing.pause());
        this.serving = new PausableClock(now, timing.pause());
        this.leader = new LeaderDuties(host, timing, outbox, suspicions, this::state);
        this.leaseStart = host.leaseNanoTime() - timing.sessionMax();
    }

    public long id() {
        return id;
    }

    /** Returns the state after the last command that this server has processed. */
    public State state() {
        return state;
    }

    public Outbox outbox() {
        return outbox;
    }

    public Barriers barriers() {
        return barriers;
    }

    public WriteWindow window() {
        return window;
    }

    public LeaderDuties leader() {
        return leader;
    }

    /** Returns false while a handshake must wait for the {@link Transitions}. */
    public boolean prepareHandshake() {
        return transitions.advance(state);
    }

    public int sessionCount() {
        return owned.size();
    }

    public @Nullable OwnedSession session(long session) {
        return owned.get(session);
    }

    /** Returns whether the node has been without a leader for longer than an election takes. */
    public boolean isCutOff() {
        return running.elapsed() - readyAt >= 2 * timing.election();
    }

    /** Returns whether this owner has been without a lease for so long that it suspects itself. */
    public boolean isInOutage() {
        return unconfirmed() >= timing.outage();
    }

    /** Returns whether the session's client may be sent anything now. If not, a barrier will try to renew the lease. */
    public boolean maySend(OwnedSession session) {
        if (leaseAge() < Timing.lease(session.timeout())) {
            return true;
        }
        if (state.sessions().suspicionOf(id) == 0) {
            barriers.keepRunning();
        }
        return false;
    }

    /**
     * Renews the lease. The current state must include everything that any node had applied at {@code startedAt}, which is
     * in {@link Host#leaseNanoTime}.
     */
    public void renew(long startedAt) {
        if (state.sessions().suspicionOf(id) == 0 && startedAt - leaseStart >= 0) {
            leaseStart = startedAt;
            renewedZxid = state.zxid();
            renewedAt = running.elapsed();
            suspectedSelf = false;
        }
    }

    /** Reads the clock. To be called before each event that refers to a session's timers. */
    public long advance() {
        long now = host.nanoTime();
        running.advance(now, true);
        // A slow barrier gives a lease that is already over, so this counts from its start.
        serving.advance(now, epoch != 0 && leaseAge() < Math.max(Timing.lease(timing.sessionMin()), timing.pause()));
        return now;
    }

    private long leaseAge() {
        return host.leaseNanoTime() - leaseStart;
    }

    private long unconfirmed() {
        return running.elapsed() - renewedAt;
    }

    /** Moves to the state after a command. {@link #afterApplied} must follow once the command's reply is queued. */
    public void setState(State next) {
        state = next;
    }

    public void afterApplied(AppliedCommand applied) {
        Command command = applied.command();
        switch (command) {
            case Command.Open _ -> reconcile(state.zxid());
            case Command.Attach attach -> reconcile(attach.session());
            case Command.Close close -> reconcile(close.session());
            case Command.Expire expire -> reconcile(expire.session());
            case Command.Suspect _ -> resumeIfSuspected();
            case Command.Import _ -> List.copyOf(owned.keySet()).forEach(this::reconcile);
            case Command.Write _, Command.Resume _, Command.Upgrade _, Command.Reap _ -> {}
            case null -> {}
        }
    }

    /** Moves to a state whose commands this server has not seen. */
    public void restore(State next) {
        state = next;
        List.copyOf(owned.keySet()).forEach(this::reconcile);
        Sessions.Owner self = state.sessions().owners().get(id);
        if (self != null) {
            self.sessions().forEach(entry -> reconcile(entry.key()));
        }
        resumeIfSuspected();
    }

    private void reconcile(long session) {
        Sessions.Session replicated = state.sessions().byId().get(session);
        OwnedSession local = owned.get(session);
        if (local != null && (replicated == null || replicated.generation() != local.generation())) {
            owned.remove(session);
            local.disconnect(replicated == null ? "its session has ended" : "its session has moved");
        }
        if (replicated != null && replicated.owner() == id && !owned.containsKey(session)) {
            OwnedSession added = new OwnedSession(session, replicated, serving);
            owned.put(session, added);
            scheduleCheck(added);
        }
    }

    private void resumeIfSuspected() {
        if (!resuming && state.sessions().suspicionOf(id) != 0) {
            resuming = true;
            outbox.sendNow(new Command.Resume(id), outcome -> {
                resuming = false;
                if (outcome == Host.Outcome.APPLIED) {
                    barriers.request();
                    resumeIfSuspected();
                }
            });
        }
    }

    public void tick() {
        advance();
        followEpoch();
        if (owned.isEmpty() && outbox.size() == 0) {
            renewedAt = running.elapsed();
            suspectedSelf = false;
        } else if (isRenewalDue()) {
            barriers.keepRunning();
        }
        barriers.startIfWanted();
        window.onBarrierWaiting(barriers.waited());
        resumeIfSuspected();
        if (!suspectedSelf && isInOutage()) {
            // The leader still hears a node whose state machine is stalled, but that node times no client.
            suspectedSelf = true;
            suspicions.suspect(id, () -> suspectedSelf = false);
        }
        if (epoch != 0) {
            transitions.advance(state);
            suspicions.suspectPredecessors(state.sessions());
        }
        if (serving.elapsed() >= firstSilentAt || unconfirmed() >= timing.leaseWaitMax(shortestTimeout)) {
            List.copyOf(owned.values()).forEach(this::check);
            firstSilentAt = Long.MAX_VALUE;
            shortestTimeout = Long.MAX_VALUE;
            owned.values().forEach(this::scheduleCheck);
        }
        leader.tick();
    }

    /** Returns whether the last tick has left no timer that needs a tick within {@link Timing#idleTick}. */
    public boolean isIdle() {
        return epoch != 0 && owned.isEmpty() && outbox.size() == 0 && leader.isIdle();
    }

    /** Writes can delay a barrier, and the window must measure that, so each tick renews while there are any. */
    private boolean isRenewalDue() {
        return state.zxid() != renewedZxid
                || !window.isEmpty()
                || outbox.size() > 0
                || leaseAge() + timing.tick() > timing.renewalGapMax(shortestTimeout);
    }

    private void scheduleCheck(OwnedSession session) {
        firstSilentAt = Math.min(firstSilentAt, session.silentAt());
        shortestTimeout = Math.min(shortestTimeout, session.timeout());
    }

    private void followEpoch() {
        epoch = host.epoch();
        if (epoch != 0) {
            readyAt = running.elapsed();
            if (epoch != lastEpoch) {
                lastEpoch = epoch;
                owned.values().forEach(OwnedSession::onHeard);
            }
        }
    }

    private void check(OwnedSession session) {
        if (session.connection != null && session.connection.isHeldBack()) {
            session.onHeard();
        }
        if (session.isSilent()) {
            session.disconnect("its client was silent for the session timeout");
            if (!session.expiring && epoch != 0 && session.clientKnows()) {
                expire(session);
            }
        } else if (unconfirmed() >= timing.leaseWaitMax(session.timeout())) {
            session.disconnect("this node has lost contact with the leader");
        }
    }

    private void expire(OwnedSession session) {
        LOG.info(
                "Expiring ZooKeeper session 0x{}: no request for {} ms",
                Long.toHexString(session.id()),
                TimeUnit.NANOSECONDS.toMillis(session.timeout()));
        Command expire = new Command.Expire(epoch, session.id(), session.generation(), 0);
        session.expiring = true;
        outbox.sendInBackground(
                () -> session.equals(owned.get(session.id())) ? expire : null, _ -> session.expiring = false);
    }
}
