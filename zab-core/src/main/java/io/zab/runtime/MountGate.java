package io.zab.runtime;

import io.zab.DeadlinePassedException;
import io.zab.MountHost;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.concurrent.Blocking;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Outcome;
import io.zab.protocol.Peer;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.control.Announcement;
import io.zab.protocol.control.MountActivation;
import io.zab.protocol.control.MountVersion;
import io.zab.protocol.control.RequestedActivation;
import io.zab.protocol.control.UnnamedWrites;
import io.zab.protocol.control.VoterCandidates;
import io.zab.runtime.apply.ApplyThread;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.mount.SkippedState;
import io.zab.runtime.mount.UnnamedMachine;
import io.zab.runtime.request.DelayedProposals;
import io.zab.runtime.request.PendingProposal;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.status.StatusBoard;
import io.zab.runtime.support.Input;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.Nanos;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.Permits;
import io.zab.runtime.support.StopSignal;
import io.zab.runtime.support.Throttle;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link MountActivation} and {@link VoterCandidates} for a node, and holds proposals back until their mount version
 * is active. The decisions are made on the protocol thread; other threads reach it through the mailbox.
 */
final class MountGate implements ApplyThread.Announcements {
    private static final long WARN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long EXPIRY_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Outcome EXPIRED = new Outcome.NotApplied(Outcome.Cause.DEADLINE);

    private final MountActivation activation;
    private final VoterCandidates candidates;
    private final VersionRequests requests;
    private final SkippedState skipped;
    private final UnnamedMachine unnamed;
    private final UnnamedWrites writes;
    private final StopSignal stop;
    private final int payloadBytesMax;
    private final boolean canBeAdded;
    private final Mailbox<Input> mailbox;
    private final Permits permits;
    private final int reservedPermits;
    private final StatusBoard board;
    private final NodeLog log;
    /** By mount, in submission order. A held proposal also holds back the later ones of its mount. */
    private final Map<Integer, ArrayDeque<PendingProposal>> held = new TreeMap<>();

    private final DelayedProposals delayed;
    private final Map<Integer, Integer> activeVersions = new ConcurrentHashMap<>();
    private long warnAtNanos = System.nanoTime() + WARN_AFTER_NANOS;
    private long expiredAtNanos = System.nanoTime();
    private volatile Zxid restoredFrom = Zxid.NONE;
    private boolean allActive;
    private int clusterPayloadBytes;

    /** The status under which writes for mount 0 were last allowed. It spares each write the check. */
    private @Nullable PeerStatus writableAt;

    /**
     * The ids that have ever registered, in at most 8 KiB. Until {@link #reconnectedAtNanos}, an absent one may be a
     * running observer. Guarded by this.
     */
    private final BitSet registered = new BitSet();

    private final long reconnectedAtNanos;

    // Guarded by this.
    private @Nullable String missing;
    private boolean stopped;

    MountGate(
            NodeConfig config,
            Mailbox<Input> mailbox,
            Permits permits,
            StatusBoard board,
            StopSignal stop,
            NodeLog log) {
        boolean listens = config.addresses().containsKey(config.self());
        this.stop = stop;
        this.skipped = new SkippedState(() -> maySkip(board), reason -> {
            board.publishIncomplete(reason);
            log.info(reason + ". It serves its other mounts, but cannot become a voter or write a backup");
        });
        this.unnamed = new UnnamedMachine(config.stateMachine(), listens, skipped);
        this.writes = new UnnamedWrites(
                config.self(),
                unnamed,
                listens,
                !config.mounts().isEmpty(),
                config.payload().requested());
        this.reconnectedAtNanos = System.nanoTime()
                + Nanos.of(config.transport()
                        .reconnectTime()
                        .plus(config.timeouts().followerTimeout()));
        List<MountVersion> own =
                config.mounts().stream().map(MountSpec::descriptor).toList();
        this.activation = new MountActivation(
                config.addresses().keySet(),
                config.mounts().stream().map(MountSpec::automatic).toList());
        this.requests = new VersionRequests(config, board);
        this.payloadBytesMax = config.payloadBytesMax();
        this.candidates = new VoterCandidates(config.self(), own, unnamed);
        config.mounts().forEach(mount -> candidates.require(mount.automatic()));
        this.canBeAdded = config.level() > 1 && config.addresses().containsKey(config.self());
        this.mailbox = mailbox;
        this.permits = permits;
        this.reservedPermits = reservedPermits(config);
        this.board = board;
        this.log = log;
        this.delayed = new DelayedProposals(
                new Throttle(config.timeouts().followerTimeout(), System::nanoTime),
                permits::isThrottled,
                log.metrics()::onDelayed);
        publishMissing();
    }

    /**
     * Returns the control permits that only the gate may take: an announcement and an activation per mount, and
     * two announcements of the state machine. Held proposals keep their permits, and could otherwise block the records
     * that they wait for.
     */
    static int reservedPermits(NodeConfig config) {
        return 2 * config.mounts().size() + VersionRequests.permits(config) + 2;
    }

    /** A node that started empty learns only from the log whether it votes. If it does, {@link #advance} stops it. */
    private static boolean maySkip(StatusBoard board) {
        return !board.peer().bootstrapped() || board.isObserver();
    }

    UnnamedMachine unnamed() {
        return unnamed;
    }

    VersionRequests requests() {
        return requests;
    }

    VoterCandidates candidates() {
        return candidates;
    }

    // ---- Apply thread

    @Override
    public void onAnnouncement(PeerId peer, Announcement announcement) {
        unnamed.onAnnouncement(peer, announcement);
        update(state -> {
            writes.onAnnouncement(peer, announcement, System.nanoTime());
            candidates.onAnnouncement(peer, announcement);
            if (announcement instanceof Announcement.OfMount theirs) {
                requests.onAnnouncement(peer, theirs);
                state.onAnnouncement(peer, theirs.mount());
            }
        });
    }

    @Override
    public void onUnreadable(PeerId peer) {
        log.debug("ignored an unreadable announcement of peer {}", peer);
    }

    @Override
    public void onRegistration(PeerId peer) {
        markRegistered(peer);
        unnamed.onRegistration(peer);
        update(state -> {
            state.onRegistration(peer);
            candidates.forget(peer);
            requests.forEach(each -> each.onRegistration(peer));
        });
    }

    @Override
    public void onRestore(SnapshotHeader header) {
        // Only the restore of a backup writes a configuration that is its own seal.
        header.configurations().stream()
                .filter(entry -> entry.zxid().equals(entry.sealedAt()))
                .forEach(entry -> restoredFrom = entry.zxid());
        header.peers().forEach(entry -> markRegistered(entry.peer()));
        update(state -> {
            state.onRestore();
            requests.forEach(RequestedActivation::onRestore);
        });
    }

    void onActive(MountVersion active) {
        activeVersions.put(active.id(), active.version());
        update(state -> {
            state.onActive(active);
            candidates.require(active);
            requests.forEach(each -> each.onActive(active));
        });
    }

    private void update(Consumer<MountActivation> change) {
        mailbox.put(peer -> {
            writableAt = null;
            change.accept(activation);
            publishMissing();
        });
    }

    // ---- Protocol thread

    void submit(PendingProposal proposal, Peer peer) {
        if (proposal.isAnnouncement()
                || ((held.isEmpty() || !held.containsKey(proposal.mount())) && isActive(proposal))) {
            pass(proposal, peer);
        } else {
            held.computeIfAbsent(proposal.mount(), any -> new ArrayDeque<>()).add(proposal);
        }
    }

    private void pass(PendingProposal proposal, Peer peer) {
        if (proposal.isAnnouncement() || delayed.admit(proposal)) {
            peer.submit(proposal);
        }
    }

    /** Begins the peer's graceful shutdown, which waits only for the proposals that it has. */
    void leave(Peer peer) {
        delayed.releaseAll(peer::submit);
        peer.leave();
    }

    /** Whether proposals wait for earlier ones to be applied. */
    boolean isDelaying() {
        return !delayed.isEmpty();
    }

    private boolean isActive(PendingProposal proposal) {
        if (proposal.mount() == 0) {
            return isWritable();
        }
        return proposal.since() == 0 || activation.activeVersion(proposal.mount()) >= proposal.since();
    }

    @SuppressWarnings("ReferenceEquality") // Each published status is checked once.
    private boolean isWritable() {
        PeerStatus status = board.peer();
        if (status == writableAt) {
            return true;
        }
        writes.onWrite(status);
        if (!writes.mustWait(status, System.nanoTime()) && writes.refusal(status, clusterPayloadBytes) == null) {
            writableAt = status;
        }
        return status == writableAt;
    }

    /** A node that is not ready may know only what the voters ran earlier. */
    private void refuseUnnamedWrites(NodeEffects effects, long now) {
        PeerStatus status = board.peer();
        if (!held.containsKey(0) || !status.ready()) {
            return;
        }
        writes.onWrite(status);
        if (writes.mustWait(status, now)) {
            return;
        }
        String refusal = writes.refusal(status, clusterPayloadBytes);
        if (refusal != null) {
            for (PendingProposal proposal : Objects.requireNonNull(held.remove(0))) {
                proposal.fail(() -> new MissingStateMachineException(RequestExceptions.NOT_APPLIED + refusal));
                effects.settle(proposal, EXPIRED);
            }
        }
    }

    /** Once per round, after all inputs. */
    void advance(Peer peer, NodeEffects effects, long now) {
        clusterPayloadBytes = peer.payloadLimit().current();
        if (!skipped.isEmpty() && !maySkip(board)) {
            stop.stop(
                    Reason.STATE_MACHINE_FAILED,
                    skipped.describe()
                            + ". It is a voter, so it stops. Start it with the same state machines as the other nodes",
                    null);
        }
        Announcement kind = board.peer().ready() ? writes.poll(board.peer(), now) : null;
        if (kind != null) {
            announce(kind, now);
        }
        if (canBeAdded) {
            for (MountVersion machine : candidates.poll(board.peer().ready() && board.isObserver(), now)) {
                announce(new Announcement.Runs(machine), now);
            }
        }
        requests.advance(now, announcement -> announce(announcement, now), mount -> activate(mount, now));
        if (!allActive) {
            followVoters(board.peer().members());
        }
        delayed.release(peer::submit);
        if (!held.isEmpty() || isDelaying()) {
            refuseUnnamedWrites(effects, now);
            releaseHeld(peer, effects, now);
        }
        if (allActive || !board.peer().ready()) {
            warnAtNanos = now + WARN_AFTER_NANOS; // Time without a leader is not the fault of a missing mount.
            return;
        }
        if (!board.isObserver()) {
            activation.poll(now).forEach(proposal -> propose(proposal, now));
        }
        if (now - warnAtNanos >= 0) {
            warnAtNanos = now + 6 * WARN_AFTER_NANOS;
            activation
                    .pending()
                    .forEach(mount -> log.warn(activation.describeMissing(mount.id(), mount.version()), null));
        }
    }

    /** Whether {@link #advance} has no proposal or activation to watch. */
    boolean isIdle() {
        return allActive && held.isEmpty() && !isDelaying() && board.peer().ready() && requests.isIdle();
    }

    /** During a change, both the old and the new voters must have a mount, because either set may end up deciding. */
    private void followVoters(PeerMembers members) {
        Set<PeerId> voters = new TreeSet<>(members.voters());
        voters.addAll(members.pendingVoters());
        if (activation.setMembers(voters, members.observers())) {
            publishMissing();
        }
    }

    private void releaseHeld(Peer peer, NodeEffects effects, long now) {
        boolean checkDeadlines = now - expiredAtNanos >= EXPIRY_CHECK_NANOS;
        if (checkDeadlines) {
            expiredAtNanos = now;
            delayed.removeIf(proposal -> now - proposal.deadlineNanos() >= 0
                    && expire(proposal, "the node is saturated, and earlier proposals were still waiting", effects));
        }
        for (ArrayDeque<PendingProposal> queue : held.values()) {
            if (checkDeadlines) {
                int needed =
                        queue.stream().mapToInt(PendingProposal::since).max().orElse(1);
                queue.removeIf(proposal -> expireIfLate(proposal, needed, effects, now));
            }
            while (!queue.isEmpty() && isActive(queue.getFirst())) {
                pass(queue.removeFirst(), peer);
            }
            if (!queue.isEmpty()) {
                requests.requestIfNeededFor(
                        queue.getFirst().mount(), queue.getFirst().since());
            }
        }
        held.values().removeIf(ArrayDeque::isEmpty);
    }

    private boolean expireIfLate(PendingProposal proposal, int neededByQueue, NodeEffects effects, long now) {
        if (now - proposal.deadlineNanos() < 0) {
            return false;
        }
        String obstacle = proposal.mount() == 0
                ? "the voters have not confirmed that they run this state machine"
                : activation.describeMissing(proposal.mount(), isActive(proposal) ? neededByQueue : proposal.since());
        return expire(proposal, obstacle, effects);
    }

    private boolean expire(PendingProposal proposal, String obstacle, NodeEffects effects) {
        String notReady = board.notReadyReason();
        String reason = notReady != null ? board.nodeLabel() + " is not ready: " + notReady : obstacle;
        proposal.fail(() -> new DeadlinePassedException(RequestExceptions.NOT_APPLIED + "the deadline of "
                + Nanos.millis(proposal.deadline()) + " ms passed; " + reason + ". It is safe to retry"));
        effects.settle(proposal, EXPIRED);
        return true;
    }

    private void propose(MountActivation.Proposal record, long now) {
        PeerMembers members = board.peer().members();
        // Only the leader is connected to every observer that follows the log.
        boolean leads = board.peer().role() == Role.LEADING;
        if (record.announcement()) {
            boolean asks = leads && !members.observers().isEmpty();
            announce(asks ? new Announcement.Request(record.mount()) : new Announcement.Runs(record.mount()), now);
        } else if (leads && (now - reconnectedAtNanos >= 0 || includesAllRegistered(members))) {
            activate(record.mount(), now);
        }
    }

    private synchronized void markRegistered(PeerId peer) {
        registered.set(peer.value());
    }

    private synchronized boolean includesAllRegistered(PeerMembers members) {
        return registered.stream()
                .mapToObj(PeerId::of)
                .allMatch(peer ->
                        members.voters().contains(peer) || members.observers().contains(peer));
    }

    private void announce(Announcement announcement, long now) {
        propose(announcement.encode(payloadBytesMax), PendingProposal::markAnnouncement, now);
    }

    private void activate(MountVersion mount, long now) {
        propose(mount.encode(), proposal -> proposal.target(MountVersion.ACTIVATION_MOUNT, 0), now);
    }

    /** If no permit is free, or the record is lost, it is proposed again a second later. */
    private void propose(byte[] payload, Consumer<PendingProposal> kind, long now) {
        Duration deadline = Duration.ofNanos(MountActivation.REPEAT_NANOS);
        PendingProposal proposal = new PendingProposal(payload, deadline, now + deadline.toNanos());
        proposal.useLane(MountHost.Lane.URGENT);
        kind.accept(proposal);
        if (permits.tryTakeControl(reservedPermits) && !mailbox.put(proposal)) {
            permits.releaseControl(1);
        }
    }

    private synchronized void publishMissing() {
        List<MountVersion> pending = activation.pending();
        allActive = pending.isEmpty();
        missing = allActive
                ? null
                : activation.describeMissing(pending.get(0).id(), pending.get(0).version());
        notifyAll();
    }

    synchronized void stop() {
        stopped = true;
        notifyAll();
    }

    // ---- Any thread

    void requestVersion(int mount) {
        if (requests.request(mount)) {
            mailbox.put(peer -> {}); // The node may be idle.
        }
    }

    Zxid restoredFrom() {
        return restoredFrom;
    }

    int activeVersion(int id) {
        return activeVersions.getOrDefault(id, 0);
    }

    void awaitAllActive(Duration timeout) throws TimeoutException, InterruptedException {
        if (board.suspendedReason() != null) {
            return; // The application must finish its start, because only a running node can be repaired.
        }
        long until = System.nanoTime() + Nanos.of(timeout);
        board.awaitReady(timeout);
        Blocking.await(() -> awaitActiveOrStopped(until));
        synchronized (this) {
            if (missing != null && !stopped) {
                throw new TimeoutException(
                        board.nodeLabel() + " waited " + Nanos.millis(timeout) + " ms, but " + missing);
            }
            if (missing == null) {
                return;
            }
        }
        board.awaitReady(Duration.ZERO); // Throws the reason why the node stopped.
    }

    private synchronized boolean awaitActiveOrStopped(long until) throws InterruptedException {
        while (missing != null && !stopped && until - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, until - System.nanoTime());
        }
        return missing == null || stopped;
    }
}
