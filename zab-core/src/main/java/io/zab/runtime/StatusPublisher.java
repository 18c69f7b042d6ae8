package io.zab.runtime;

import io.zab.Members;
import io.zab.NodeListener;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.control.Standing;
import io.zab.protocol.peer.Peer;
import io.zab.runtime.apply.StallChecks;
import io.zab.runtime.mount.MountEvents;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.status.PoorLinkLog;
import io.zab.runtime.status.ProgressLog;
import io.zab.runtime.status.SlowNodeLog;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Publishes the peer's status after a round, marks it as not ready while the disk or the state machine is stalled, and
 * reports changes to the listeners and the log. Confined to the protocol thread.
 */
final class StatusPublisher {
    private static final long STATUS_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Linked in advance, because its first use is in a failover. */
    private static final Consumer<NodeListener> NOT_READY = listener -> listener.onReady(false);

    private final Peer peer;
    private final NodeEffects effects;
    private final NodeScope scope;
    private final StallChecks stalls;
    /** Receives each status before the board does. */
    private final Consumer<PeerStatus> onStatus;

    private final Callbacks callbacks;
    private final MountEvents mountEvents;
    private final ProgressLog progressLog;
    private final PoorLinkLog poorLinkLog;
    private final SlowNodeLog slowNodeLog;

    private PeerStatus withoutStanding;
    private Set<PeerId> reportedVoters = Set.of();
    private long statusNanos;
    private long unreadyNanos;
    /** The epoch that this node leads, or 0. */
    private long ledEpoch;

    StatusPublisher(
            Peer peer,
            NodeEffects effects,
            StallChecks stalls,
            Consumer<PeerStatus> onStatus,
            Callbacks callbacks,
            MountEvents mountEvents,
            NodeScope scope) {
        this.scope = scope;
        this.peer = peer;
        this.effects = effects;
        this.withoutStanding = scope.board().peer();
        this.stalls = stalls;
        this.onStatus = onStatus;
        this.callbacks = callbacks;
        this.mountEvents = mountEvents;
        this.poorLinkLog = new PoorLinkLog(scope.log());
        this.slowNodeLog = new SlowNodeLog(warning -> scope.log().warn(warning, null));
        this.progressLog = new ProgressLog(
                () -> String.valueOf(scope.board().notReadyReason()),
                peer.replicas()::describeTransfers,
                scope.log()::info);
    }

    /** Publishes the first status of a peer that was started at {@code now}. */
    void start(long now) {
        unreadyNanos = now;
        progressLog.start(now);
        publishAndNotify(peer.status(), now);
    }

    /** Tells the peer how long its state machine has been stalled. */
    void measureApplyStall(long now) {
        // A suspended node avoids the leadership like one that is stalled for good.
        peer.applyStalled(scope.board().suspendedReason() == null ? stalls.measure(now) : Long.MAX_VALUE);
    }

    /** Whether a call of the state machine may become a stall. A sleep would delay the report. */
    boolean isTimingApply() {
        return stalls.isTimingApply();
    }

    /**
     * Building a status is costly relative to a round, so it is published at most every 5 ms under load. Role
     * changes and failover steps are published immediately.
     *
     * @param idle whether the round had no input, or is the last before a long sleep
     */
    void afterRound(boolean idle, long now) {
        if (effects.hasEvents() || idle || now - statusNanos >= STATUS_NANOS) {
            statusNanos = now;
            stalls.checkCallbacks(callbacks, now);
            publish(stalls.check(peer.status(), now), now);
            scope.board()
                    .replicas()
                    .update(peer, scope.board().peer(), scope.board().isObserver(), now);
            scope.log().metrics().checkStalls(stalls.isDiskStalled(), stalls.isStateMachineStalled());
        }
    }

    /** Publishes only the state of the other peers. Their replies follow the full round, so they would seem an interval older. */
    void afterIdleRound(long now) {
        scope.board().publish(scope.board().peer().withPeers(peer.replicas().voters()), now);
        publishObservers(withoutStanding, now);
    }

    private void publishObservers(PeerStatus status, long now) {
        boolean observed =
                status.role() == Role.LEADING && !status.members().observers().isEmpty();
        scope.board().publishObservers(observed ? peer.replicas().observers() : List.of(), now);
    }

    /** Returns the last published status, as it would be if the node were in service. */
    PeerStatus withoutStanding() {
        return withoutStanding;
    }

    Standing standing() {
        return scope.board().standing();
    }

    void publishFailure(Throwable failure) {
        scope.board().publishFailure(failure);
    }

    /** Publishes the status of the closed peer. */
    void publishFinalStatus() {
        publishAndNotify(peer.status(), System.nanoTime());
    }

    /** Reports the role changes and failover steps that the listeners have not received yet. */
    void publishEvents() {
        effects.publishEvents(this::notifyListeners);
    }

    /** The application may exit when it is notified, so its callback waits for the log. The mounts must end their holds at once. */
    void notifyOfFatalError(Throwable failure) {
        mountEvents.publish(listener -> listener.onFatalError(failure));
        callbacks.notifyListener(listener -> {
            try {
                scope.stop().awaitFailureLogged();
            } finally {
                listener.onFatalError(failure);
            }
        });
        scope.log().metrics().onFatalError(failure);
    }

    private void notifyListeners(Consumer<NodeListener> event) {
        mountEvents.publish(event);
        callbacks.notifyListener(event);
        event.accept(scope.log().metrics());
    }

    private void publish(PeerStatus status, long now) {
        onStatus.accept(status);
        publishObservers(status, now);
        scope.board()
                .publishBlocked(status.role() == Role.LEADING ? peer.replicas().blocked() : List.of());
        scope.board().publishPoorLinks(peer.replicas().poorLinks());
        poorLinkLog.update(peer.replicas().poorLinks(), now);
        slowNodeLog.update(peer.replicas().paceSetter(), now);
        slowNodeLog.update(peer.replicas().leftBehind());
        scope.log().metrics().checkSlowNodeWait(peer.replicas().slowNodeWaitNanos());
        withoutStanding = status;
        if (status.ready()) {
            scope.board().publishCaughtUp();
        }
        publishAndNotify(withStanding(status), now);
        progressLog.update(scope.board().peer().ready(), unreadyNanos, now);
    }

    private PeerStatus withStanding(PeerStatus status) {
        Standing standing = scope.board().standing();
        String suspended = scope.board().suspendedReason();
        if (suspended != null) {
            return status.unready(
                    status.notReadyReason() == null ? suspended : suspended + "; " + status.notReadyReason());
        }
        return standing != Standing.SERVING && status.ready() ? status.unready("it " + standing.describe()) : status;
    }

    /** Publishes the status, then notifies the listener, reporting what ended before what began. */
    private void publishAndNotify(PeerStatus status, long now) {
        boolean ready = status.ready();
        boolean turned = scope.board().peer().ready() != ready;
        if (turned && ready) {
            scope.log().logReady(status, (now - unreadyNanos) / 1_000_000);
        }
        PeerStatus before = scope.board().peer();
        scope.board().publish(status, now);
        scope.log().metrics().checkPeers(before.peers(), status.peers());
        // A leader that is stalled for a while keeps its term, so that onLeading never repeats an epoch.
        long leads = status.role() == Role.LEADING && (ready || status.epoch() == ledEpoch) ? status.epoch() : 0;
        boolean led = ledEpoch != 0;
        boolean leadershipChanged = leads != ledEpoch;
        ledEpoch = leads;
        if (leadershipChanged && led) {
            notifyListeners(NodeListener::onNotLeading);
        }
        if (turned && !ready) {
            unreadyNanos = now;
            notifyListeners(NOT_READY);
        }
        publishEvents();
        // A node that is catching up passes through old configurations.
        if (ready
                && status.members().pendingVoters().isEmpty()
                && !status.members().voters().equals(reportedVoters)) {
            Members members = scope.board().members();
            reportedVoters = members.voters();
            notifyListeners(listener -> listener.onVotersChanged(members));
        }
        if (turned && ready) {
            notifyListeners(listener -> listener.onReady(true));
        }
        if (leadershipChanged && leads != 0) {
            notifyListeners(listener -> listener.onLeading(leads));
        }
    }

    public long leaderSilenceMaxNanos() {
        return scope.board().leaderSilenceMaxNanos();
    }
}
