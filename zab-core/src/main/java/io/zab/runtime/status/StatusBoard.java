package io.zab.runtime.status;

import io.zab.FailoverStep;
import io.zab.Members;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.RoleChange;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.concurrent.Signal;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.control.Standing;
import io.zab.runtime.support.Nanos;
import io.zab.runtime.support.OutstandingRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds a node's published status, including recent role changes and failover steps. The protocol thread updates it,
 * and any thread can read it without waiting for the protocol.
 */
public final class StatusBoard {
    /** Why every node rejects writes while {@link #lacksIntactQuorum} is true. */
    public static final String NO_INTACT_QUORUM = "the voters that are reachable and have their files are no quorum."
            + " Start those that are down. If several have lost files, write a backup before you stop any of them";

    private static final int ROLE_CHANGES_MAX = 32;
    private static final int STEPS_MAX = 128;

    private final String cluster;
    private final PeerId self;
    private final OutstandingRequests permits;
    private final UnaryOperator<String> settingNames;
    private final @Nullable String quarantine;
    private final PeerErrors peerErrors = new PeerErrors();
    private final ReplicaTracker replicas = new ReplicaTracker();

    private record Published(PeerStatus peer, long atNanos) {}

    private record StuckCall(String reason, boolean needsRestart) {}

    private record Observers(List<PeerStatus.Other> all, long atNanos) {}

    private volatile Published published;
    private volatile Observers observers = new Observers(List.of(), 0);
    private volatile List<PeerId> blocked = List.of();
    private volatile Set<PeerId> poorLinks = Set.of();
    private volatile Set<PeerId> withLostFiles = Set.of();
    private volatile boolean lacksIntactQuorum;
    private volatile Zxid applied;
    private volatile Standing standing = Standing.SERVING;
    private volatile @Nullable String suspended;
    private volatile @Nullable String incomplete;
    private volatile @Nullable String copyProblem;
    private volatile @Nullable String restartProblem;
    private volatile @Nullable String livenessProblem;
    private volatile String progress = "";
    private volatile @Nullable Throwable failure;
    private volatile long leaderSilenceMaxNanos = Long.MAX_VALUE;
    private volatile @Nullable Long firstReadyNanos;
    private volatile boolean caughtUp;
    private volatile boolean restoring;

    private volatile List<RoleChange> roleChanges = List.of();
    private volatile List<FailoverStep> steps = List.of();
    private final Signal changed = new Signal();
    private final List<Runnable> changeListeners = new CopyOnWriteArrayList<>();
    private final Map<Thread, StuckCall> stuckCalls = new ConcurrentHashMap<>();

    /**
     * Creates a board.
     *
     * @param quarantine the folder of quarantined files, or null
     * @param first the initial status, derived from the data directory
     */
    public StatusBoard(
            String cluster, PeerId self, OutstandingRequests permits, @Nullable String quarantine, PeerStatus first) {
        this(cluster, self, permits, quarantine, first, UnaryOperator.identity());
    }

    public StatusBoard(
            String cluster,
            PeerId self,
            OutstandingRequests permits,
            @Nullable String quarantine,
            PeerStatus first,
            UnaryOperator<String> settingNames) {
        this.settingNames = settingNames;
        this.quarantine = quarantine;
        this.cluster = cluster;
        this.self = self;
        this.permits = permits;
        this.published = new Published(first, System.nanoTime());
        this.applied = first.applied();
    }

    // ---- Written by the node's threads

    /** Publishes the peer's status. Protocol thread. */
    public void publish(PeerStatus peer, long nowNanos) {
        PeerStatus before = published.peer;
        if (firstReadyNanos == null && peer.ready()) {
            firstReadyNanos = System.nanoTime();
        }
        published = new Published(peer, nowNanos);
        peerErrors.dropStale(peer);
        if (before.ready() != peer.ready()
                || before.role() != peer.role()
                || before.established() != peer.established()) {
            publishChange();
        }
    }

    /** Reports that the node's readiness, role or standing, or the versions of its mounts, may have changed. Any thread. */
    public void publishChange() {
        changed.wakeAll();
        changeListeners.forEach(Runnable::run);
    }

    /** Adds a listener of {@link #publishChange}, which must not block. */
    public void onChange(Runnable listener) {
        changeListeners.add(listener);
    }

    /** Waits until the condition holds after a {@link #publishChange}, at most until a {@link System#nanoTime}. */
    public boolean await(long untilNanos, BooleanSupplier condition) throws InterruptedException {
        return changed.await(untilNanos, condition);
    }

    /** Records that the peer is ready, whatever its standing. Protocol thread. */
    public void publishCaughtUp() {
        if (!caughtUp) {
            caughtUp = true;
            publishChange();
        }
    }

    /** Publishes the progress of a leader's observers. Protocol thread. */
    public void publishObservers(List<PeerStatus.Other> all, long nowNanos) {
        observers = new Observers(all, nowNanos);
    }

    /** Publishes the last applied zxid. Apply thread. */
    public void publishApplied(Zxid zxid) {
        applied = zxid;
    }

    /** Publishes whether a snapshot is restored only in part, which lasts if that fails. Apply thread. */
    public void publishRestoring(boolean inPart) {
        restoring = inPart;
    }

    public boolean isRestoring() {
        return restoring;
    }

    /** Publishes which data this node skips. Apply thread. */
    public void publishIncomplete(String reason) {
        incomplete = reason;
    }

    /** Publishes how far a restore or repair is, or an empty string at its end. Apply thread. */
    public void publishProgress(String text) {
        progress = text.isEmpty() ? "" : "; " + text;
    }

    /** Publishes why this node could not start again, or null. Log thread. */
    public void publishRestartProblem(@Nullable String reason) {
        restartProblem = reason;
    }

    /** Publishes why this running node needs a restart, or null. Log thread. */
    public void publishLivenessProblem(@Nullable String reason) {
        livenessProblem = reason;
    }

    /**
     * Publishes why this thread's call of the application makes the node not ready, or null. That shows only in the {@link #status},
     * because the node's other mounts and its duties as a leader go on. Protocol thread.
     */
    public void publishStuckCall(Thread thread, @Nullable String reason, boolean needsRestart) {
        stuckCalls.compute(thread, (_, _) -> reason == null ? null : new StuckCall(reason, needsRestart));
    }

    public void publishBlocked(List<PeerId> peers) {
        blocked = peers;
    }

    public void publishPoorLinks(Set<PeerId> voters) {
        poorLinks = voters;
    }

    /** Publishes which connected nodes have lost files, and whether the leader therefore takes no writes. Protocol thread. */
    public void publishFileLosses(Set<PeerId> nodes, boolean writesRefused) {
        withLostFiles = nodes;
        lacksIntactQuorum = writesRefused;
    }

    public boolean hasLostFiles(PeerId node) {
        return withLostFiles.contains(node);
    }

    public boolean lacksIntactQuorum() {
        return lacksIntactQuorum;
    }

    /** Returns the voters to which this node's link is poor. A stopped node has no links. */
    public Set<PeerId> poorLinks() {
        return published.peer.role() == Role.STOPPED ? Set.of() : poorLinks;
    }

    /** A reader that needs both values must read the standing first. */
    public void publishStanding(Standing next, @Nullable String suspendedReason) {
        suspended = suspendedReason;
        standing = next;
        publishChange();
    }

    public Standing standing() {
        return standing;
    }

    /** Returns why the node's state must not be used, or null if it may be. */
    public @Nullable String suspendedReason() {
        return suspended;
    }

    /** Protocol thread. */
    public void add(RoleChange change) {
        roleChanges = append(roleChanges, change, ROLE_CHANGES_MAX);
    }

    /** Protocol thread. */
    public void add(FailoverStep step) {
        steps = append(steps.size() == STEPS_MAX ? withoutObserverStep() : steps, step, STEPS_MAX);
    }

    /** Drops the oldest step of a joining observer if such steps fill half the list, to keep those of elections. */
    private List<FailoverStep> withoutObserverStep() {
        List<FailoverStep> synchronising = steps.stream()
                .filter(step -> step.kind() == FailoverStep.Kind.SYNCHRONISING)
                .filter(step ->
                        peer().peers().stream().noneMatch(voter -> voter.peer().equals(step.peer())))
                .toList();
        List<FailoverStep> kept = new ArrayList<>(steps);
        if (synchronising.size() > STEPS_MAX / 2) {
            kept.remove(synchronising.getFirst());
        }
        return kept;
    }

    private static <T> List<T> append(List<T> last, T next, int max) {
        return Stream.concat(last.stream().skip(last.size() == max ? 1 : 0), Stream.of(next))
                .toList();
    }

    /** Publishes the failure that stopped the node. */
    public void publishFailure(Throwable cause) {
        failure = cause;
        publishChange();
    }

    // ---- Read by any thread

    public PeerStatus peer() {
        return published.peer;
    }

    /** Returns the {@link System#nanoTime} at which the node first became ready, or null. */
    public @Nullable Long firstReadyNanos() {
        return firstReadyNanos;
    }

    public boolean hasCaughtUp() {
        return caughtUp;
    }

    /** Returns whether the node is applying committed records on its way to being ready. */
    public boolean isReplaying() {
        PeerStatus peer = published.peer;
        return !peer.ready() && suspended == null && applied.isBefore(peer.committed());
    }

    public void publishCopyProblem(@Nullable String problem) {
        copyProblem = problem;
    }

    public @Nullable String copyProblem() {
        return copyProblem;
    }

    public @Nullable String incompleteReason() {
        return incomplete;
    }

    public @Nullable String restartProblem() {
        return restartProblem;
    }

    public @Nullable String livenessProblem() {
        return stuckCalls.values().stream()
                .filter(StuckCall::needsRestart)
                .map(StuckCall::reason)
                .findAny()
                .orElse(livenessProblem);
    }

    public Members members() {
        return membersOf(published.peer.members());
    }

    public List<NodeStatus.Peer> observerProgress() {
        Observers last = observers;
        Role role = published.peer.role();
        return role != Role.LEADING ? List.of() : List.copyOf(others(last.all, role, System.nanoTime() - last.atNanos));
    }

    public static Members membersOf(PeerMembers members) {
        return Members.of(members.voters(), members.pendingVoters(), members.observers(), members.level());
    }

    /** Returns whether this node is in neither the current nor a pending set of voters. */
    public boolean isObserver() {
        return published.peer.members().observers().contains(self);
    }

    /** Returns whether a voter or observer follows this node and was heard from within the given time. */
    public boolean isFollowedBy(PeerId id, Duration within) {
        if (blocked.contains(id)) {
            return false; // It can neither renew nor end its sessions, so the leader must suspect them.
        }
        Published voters = published;
        Observers others = observers;
        long since = System.nanoTime() - within.toNanos();
        return follows(id, voters.peer.peers(), voters.atNanos - since)
                || follows(id, others.all, others.atNanos - since);
    }

    private static boolean follows(PeerId id, List<PeerStatus.Other> peers, long silenceMaxNanos) {
        return peers.stream()
                .anyMatch(other -> other.peer().equals(id)
                        && other.acknowledged() != null
                        && other.connected()
                        && other.silentNanos() >= 0
                        && other.silentNanos() < silenceMaxNanos);
    }

    /** Rewrites the builder's methods in a message to the names under which the user sets them. */
    public String nameSettings(String message) {
        return settingNames.apply(message);
    }

    public PeerErrors peerErrors() {
        return peerErrors;
    }

    public ReplicaTracker replicas() {
        return replicas;
    }

    /** Returns the time since the protocol thread last published the status. */
    public Duration age() {
        return Duration.ofNanos(System.nanoTime() - published.atNanos);
    }

    /** Returns why this node is not ready, including errors of other peers, or null if it is ready. */
    public @Nullable String notReadyReason() {
        return missing(published.peer);
    }

    private @Nullable String missing(PeerStatus peer) {
        if (peer.ready()) {
            return null;
        }
        return (peer.notReadyReason() == null ? "it is not up to date yet" : peer.notReadyReason())
                + progress
                + nameSettings(peerErrors.describeAll());
    }

    public void awaitReady(Duration timeout) throws TimeoutException, InterruptedException {
        await(timeout, false);
    }

    /** Returns false as soon as the node is suspended. */
    public boolean awaitReadyOrSuspended(Duration timeout) throws TimeoutException, InterruptedException {
        return suspended == null && await(timeout, true);
    }

    private boolean await(Duration timeout, boolean untilSuspended) throws TimeoutException, InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (!changed.await(
                System.nanoTime() + Nanos.of(timeout), () -> isReady() || (untilSuspended && suspended != null))) {
            throw new TimeoutException(
                    nodeLabel() + " is not ready after " + Nanos.millis(timeout) + " ms: " + missing(published.peer));
        }
        return !untilSuspended || published.peer.ready() || suspended == null;
    }

    /** @throws ZabException if the node will never be ready */
    private boolean isReady() {
        Throwable cause = failure;
        PeerStatus peer = published.peer;
        if (cause != null) {
            throw new ZabException("Will not become ready: " + cause.getMessage(), cause);
        }
        if (peer.role() == Role.STOPPED) {
            throw new ZabException(nodeLabel() + " is closed and will not become ready. Build a new one");
        }
        return peer.ready();
    }

    /** {@code cluster "orders"}. */
    public String clusterLabel() {
        return "cluster \"" + cluster + "\"";
    }

    /** {@code Peer 1 of cluster "orders"}. */
    public String nodeLabel() {
        return "Peer " + self + " of cluster \"" + cluster + "\"";
    }

    public NodeStatus status(long syncs, DiskMeasurement measurement) {
        Published now = published;
        PeerStatus peer = now.peer;
        // The apply and protocol threads publish at different times. Anything applied is also committed and logged.
        Zxid isApplied = Zxid.max(applied, peer.applied());
        Zxid committed = Zxid.max(peer.committed(), isApplied);
        String missing = missing(peer);
        for (StuckCall call : stuckCalls.values()) {
            missing = missing == null ? call.reason() : missing;
        }
        return new NodeStatus(
                cluster,
                self,
                peer.role(),
                peer.leader(),
                peer.epoch(),
                Zxid.max(peer.last(), committed),
                peer.durable(),
                committed,
                isApplied,
                missing == null,
                peer.voter(),
                quarantine,
                peer.bootstrapped(),
                missing,
                permits.requests() + permits.localReads(),
                permits.bytes(),
                syncs,
                measurement.usableBytes(),
                measurement.low() || measurement.loss() != null,
                others(peer.peers(), peer.role(), System.nanoTime() - now.atNanos),
                roleChanges,
                steps,
                failure);
    }

    private List<NodeStatus.Peer> others(List<PeerStatus.Other> peers, Role role, long ageNanos) {
        List<NodeStatus.Peer> others = new ArrayList<>();
        for (PeerStatus.Other other : peers) {
            // The final status is published just before the links are closed.
            boolean connected = other.connected() && role != Role.STOPPED;
            boolean linked = connected && other.silentNanos() >= 0;
            String error = peerErrors.of(other.peer());
            if (poorLinks().contains(other.peer())) {
                error = (error == null ? "" : error + "; ") + "the link is poor: " + PoorLinkLog.ADVICE;
            }
            if (connected && hasLostFiles(other.peer())) {
                error = (error == null ? "" : error + "; ") + "it has lost files, and its own status says what to do";
            }
            others.add(new NodeStatus.Peer(
                    other.peer(),
                    connected,
                    linked ? Duration.ofNanos(other.silentNanos() + ageNanos) : null,
                    other.acknowledged(),
                    other.voter() && !peerErrors.wasRolledBack(other.peer()),
                    other.diskWaitNanos() < 0 ? null : Duration.ofNanos(other.diskWaitNanos()),
                    error == null ? null : nameSettings(error)));
        }
        return others;
    }

    /** Any thread. The protocol thread reads it in each round. */
    public void limitLeaderSilence(long nanos) {
        leaderSilenceMaxNanos = nanos;
    }

    public long leaderSilenceMaxNanos() {
        return leaderSilenceMaxNanos;
    }
}
