package io.zab.runtime.admission;

import io.zab.DeadlinePassedException;
import io.zab.MountListener;
import io.zab.NotAppliedException;
import io.zab.protocol.Effects;
import io.zab.protocol.Outcome;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.WriteBacklog;
import io.zab.protocol.control.Control;
import io.zab.protocol.control.Standing;
import io.zab.protocol.peer.Peer;
import io.zab.runtime.layout.LayoutGuard;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.request.PendingProposal;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.status.StatusBoard;
import io.zab.runtime.support.Nanos;
import io.zab.runtime.support.NodeLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Holds proposals back until {@link Control} and {@link DelayedProposals} let them pass, and fails those that
 * {@link LayoutGuard} or {@link SchemaGuard} refuses. Confined to the protocol thread.
 */
public final class MountGate {
    private static final long EXPIRY_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Outcome EXPIRED = new Outcome.NotApplied(Outcome.Cause.DEADLINE);

    private final Control control;
    private final LayoutGuard layouts;
    private final SchemaGuard schema;
    private final StatusBoard board;
    /** By mount, in submission order. A held proposal also holds back the later ones of its mount. */
    private final Map<Integer, ArrayDeque<PendingProposal<?>>> held = new TreeMap<>();

    /** In submission order across all mounts, so that this wait reorders nothing. */
    private final ArrayDeque<PendingProposal<?>> awaitingLayouts = new ArrayDeque<>();

    /** The proposals of this round that have failed at any stage. */
    private final ArrayDeque<PendingProposal<?>> refused = new ArrayDeque<>();

    private final DelayedProposals delayed;
    private final Permits permits;
    private WriteBacklog backlog = WriteBacklog.NONE;
    private Standing standing = Standing.UNCHECKED;
    private long expiredAtNanos = System.nanoTime();

    /** How long a node that has just found its leader waits for the other voters' layouts. */
    private final long layoutWaitNanos;

    private boolean hasJoined;
    private long joinedAtNanos;
    private long servingSinceNanos;

    public MountGate(
            Duration followerTimeout,
            int pacingWindow,
            List<MountSpec> mounts,
            Control control,
            LayoutGuard layouts,
            Permits permits,
            ApplyCosts costs,
            BooleanSupplier skipsMount,
            StatusBoard board,
            NodeLog log) {
        MountListener[] listeners = mounts.stream()
                .filter(MountSpec::hasListener)
                .map(MountSpec::listener)
                .toArray(MountListener[]::new);
        BooleanSupplier mayHaveSessions = () -> skipsMount.getAsBoolean() || mayHaveSessions(listeners, board);
        this.control = control;
        this.layouts = layouts;
        this.schema = new SchemaGuard(mounts, control);
        this.layoutWaitNanos = followerTimeout.toNanos();
        this.board = board;
        this.delayed = new DelayedProposals(
                followerTimeout,
                pacingWindow,
                permits::isThrottled,
                mayHaveSessions,
                costs,
                System::nanoTime,
                log.metrics()::onDelayed);
        this.permits = permits;
    }

    /** The state of a node that is not ready may lack the newest sessions. */
    private static boolean mayHaveSessions(MountListener[] listeners, StatusBoard board) {
        for (MountListener listener : listeners) {
            if (listener.hasSessions() || !board.peer().ready()) {
                return true;
            }
        }
        return false;
    }

    /** Fails the proposals of a node that goes out of service, except the delayed ones, which have passed all checks. */
    public void onStanding(Standing next) {
        if (next != standing) {
            servingSinceNanos = System.nanoTime();
        }
        standing = next;
        if (next.isOutOfService()) {
            String reason =
                    RequestExceptions.NOT_APPLIED + board.nodeLabel() + " " + next.describe() + ". Use another node";
            Predicate<PendingProposal<?>> refusal = proposal -> refuse(proposal, () -> new NotAppliedException(reason));
            awaitingLayouts.removeIf(refusal);
            held.values().forEach(queue -> queue.removeIf(refusal));
            held.clear();
        }
    }

    public void submit(PendingProposal<?> proposal, Peer peer) {
        if (proposal.isAnnouncement()
                || ((held.isEmpty() || !held.containsKey(proposal.mount())) && mayPass(proposal))) {
            pass(proposal, peer);
        } else {
            held.computeIfAbsent(proposal.mount(), _ -> new ArrayDeque<>()).add(proposal);
        }
    }

    private void pass(PendingProposal<?> proposal, Peer peer) {
        boolean behindOthers = !awaitingLayouts.isEmpty() && !proposal.isAnnouncement() && !proposal.isUrgent();
        String failure = schema.refusal(proposal);
        if (failure != null) {
            refuse(proposal, () -> new NotAppliedException(RequestExceptions.NOT_APPLIED + failure));
        } else if (behindOthers || awaitsLayouts(proposal)) {
            awaitingLayouts.add(proposal);
        } else {
            submitIfReadable(proposal, peer);
        }
    }

    private void submitIfReadable(PendingProposal<?> proposal, Peer peer) {
        String refusal = layouts.allAgree()
                ? null
                : layouts.refusal(
                        proposal.mount(), proposal.payload(), board.peer().members());
        if (refusal != null) {
            refuse(proposal, () -> new NotAppliedException(RequestExceptions.NOT_APPLIED + refusal));
        } else if (proposal.isAnnouncement() || delayed.admit(proposal)) {
            peer.submit(proposal);
        }
    }

    /** Begins the peer's graceful shutdown, which waits only for the proposals that it has. Those of an inactive version stay. */
    public void leave(Peer peer) {
        while (!awaitingLayouts.isEmpty()) {
            submitIfReadable(awaitingLayouts.removeFirst(), peer);
        }
        delayed.releaseAll(peer::submit);
        peer.leave();
    }

    /** Whether proposals wait for earlier ones to be applied. */
    public boolean isDelaying() {
        return !delayed.isEmpty();
    }

    /**
     * The layouts arrive with the links. A command that is proposed at a start could otherwise escape its check, and one that is
     * proposed without a leader could be refused for voters that are about to return with a new release.
     */
    private boolean awaitsLayouts(PendingProposal<?> proposal) {
        if ((hasJoined && layouts.allAgree()) || !layouts.guards(proposal.mount())) {
            return false;
        }
        PeerStatus status = board.peer();
        return !hasJoined
                || !status.established()
                || (System.nanoTime() - joinedAtNanos < layoutWaitNanos
                        && layouts.isUndecided(proposal.mount(), proposal.payload(), status.members()));
    }

    /** A corrected schema becomes active just after the last node's start. A longer wait would delay the older commands of a whole rollout. */
    private boolean mayPass(PendingProposal<?> proposal) {
        return isActive(proposal)
                && !schema.isMigrating(proposal)
                && !(schema.mayBeCorrected(proposal) && System.nanoTime() - servingSinceNanos < layoutWaitNanos);
    }

    private boolean isActive(PendingProposal<?> proposal) {
        if (standing == Standing.UNCHECKED) {
            return false;
        }
        if (proposal.mount() == 0) {
            return control.offerWrite();
        }
        return proposal.since() == 0 || control.activeVersion(proposal.mount()) >= proposal.since();
    }

    private void refuseUnnamedWrites() {
        String refusal = held.containsKey(0) && !control.offerWrite() ? control.writeRefusal() : null;
        if (refusal != null) {
            for (PendingProposal<?> proposal : Objects.requireNonNull(held.remove(0))) {
                refuse(proposal, () -> new MissingStateMachineException(RequestExceptions.NOT_APPLIED + refusal));
            }
        }
    }

    /** Once per round, after all inputs. */
    public void advance(Peer peer, Effects effects, long now) {
        if (backlog.bytesMax() != permits.bytesMax() || backlog.requestsMax() != permits.requestsMax()) {
            backlog = new WriteBacklog(delayed.waiting(), permits.requestsMax(), permits.bytesMax());
        }
        peer.watchBacklog(backlog);
        delayed.release(peer::submit);
        if (!hasJoined && board.peer().established()) {
            hasJoined = true;
            joinedAtNanos = now;
        }
        if (!isIdle()) {
            refuseUnnamedWrites();
            releaseHeld(peer, now);
        }
        while (!refused.isEmpty()) {
            effects.settle(refused.removeFirst(), EXPIRED);
        }
    }

    /** Whether {@link #advance} has no proposal to watch. */
    public boolean isIdle() {
        return held.isEmpty() && awaitingLayouts.isEmpty() && !isDelaying();
    }

    private void releaseHeld(Peer peer, long now) {
        boolean checkDeadlines = now - expiredAtNanos >= EXPIRY_CHECK_NANOS;
        if (checkDeadlines) {
            expiredAtNanos = now;
            delayed.removeIf(expiry(now, _ -> "the node is saturated, and earlier proposals were still waiting"));
            awaitingLayouts.removeIf(expiry(now, _ -> "some voters have not confirmed which commands they can read"));
        }
        while (!awaitingLayouts.isEmpty() && !awaitsLayouts(awaitingLayouts.getFirst())) {
            submitIfReadable(awaitingLayouts.removeFirst(), peer);
        }
        for (ArrayDeque<PendingProposal<?>> queue : held.values()) {
            if (checkDeadlines) {
                queue.removeIf(this::refuseIfHeldBack);
                queue.removeIf(this::refuseIfVotersLackRecord);
                int needed =
                        queue.stream().mapToInt(PendingProposal::since).max().orElse(1);
                queue.removeIf(expiry(now, proposal -> describeMissing(proposal, needed)));
            }
            while (!queue.isEmpty() && mayPass(queue.getFirst())) {
                pass(queue.removeFirst(), peer);
            }
            if (!queue.isEmpty()) {
                control.needVersion(queue.getFirst().mount(), queue.getFirst().since());
            }
        }
        held.values().removeIf(ArrayDeque::isEmpty);
    }

    /** A hold may last for days, and a waiting proposal would delay those that the active version can apply. */
    private boolean refuseIfHeldBack(PendingProposal<?> proposal) {
        String hold = standing == Standing.UNCHECKED ? null : control.describeHold(proposal.mount());
        if (hold == null || control.activeVersion(proposal.mount()) == 0 || isActive(proposal)) {
            return false;
        }
        return refuse(proposal, () -> new NotAppliedException(RequestExceptions.NOT_APPLIED + hold));
    }

    private boolean refuseIfVotersLackRecord(PendingProposal<?> proposal) {
        String refusal = layouts.refusalOfUnknownRecord(proposal.mount(), board.peer());
        return refusal != null
                && refuse(proposal, () -> new NotAppliedException(RequestExceptions.NOT_APPLIED + refusal));
    }

    private String describeMissing(PendingProposal<?> proposal, int neededByQueue) {
        if (isActive(proposal) && !mayPass(proposal)) {
            return "the migration of the schema has not ended";
        }
        return proposal.mount() == 0
                ? "the voters have not confirmed that they run this state machine"
                : control.describeMissing(proposal.mount(), isActive(proposal) ? neededByQueue : proposal.since());
    }

    private Predicate<PendingProposal<?>> expiry(long now, Function<PendingProposal<?>, String> obstacle) {
        return proposal -> now - proposal.deadlineNanos() >= 0 && expire(proposal, obstacle.apply(proposal));
    }

    private boolean expire(PendingProposal<?> proposal, String obstacle) {
        String notReady = board.notReadyReason();
        String reason = notReady != null ? board.nodeLabel() + " is not ready: " + notReady : obstacle;
        return refuse(
                proposal,
                () -> new DeadlinePassedException(RequestExceptions.NOT_APPLIED + "the deadline of "
                        + Nanos.millis(proposal.deadline()) + " ms passed; " + reason + ". It is safe to retry"));
    }

    /** Returns true, so that a stage's {@code removeIf} drops the proposal. */
    private boolean refuse(PendingProposal<?> proposal, Supplier<? extends Throwable> failure) {
        proposal.fail(failure);
        refused.add(proposal);
        return true;
    }
}
