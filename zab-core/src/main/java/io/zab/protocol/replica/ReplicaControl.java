package io.zab.protocol.replica;

import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.Zxid;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.control.CheckRecord;
import io.zab.protocol.control.CheckRecord.Compare;
import io.zab.protocol.control.CheckRecord.Digest;
import io.zab.protocol.control.CheckRecord.Prepare;
import io.zab.protocol.control.CheckRecord.Prepared;
import io.zab.protocol.control.CheckRecord.Probe;
import io.zab.protocol.control.CheckRecord.Probed;
import io.zab.protocol.control.CheckRecord.Repair;
import io.zab.protocol.control.CheckRecord.Repaired;
import io.zab.protocol.control.CheckRecord.Reported;
import io.zab.protocol.control.ComparisonKind;
import io.zab.protocol.control.Standing;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows the comparisons in the log, and decides when this node is suspended, resumed or overwritten. The package comment has
 * the model.
 *
 * <p>These decisions concern the state at one log position. The thread that applies the log therefore passes in the records,
 * as it does for {@link io.zab.protocol.Applier}. Other threads may call the remaining methods.
 */
public final class ReplicaControl {
    /** How long to wait for a node that may be down. */
    public static final long SILENCE_NANOS = Duration.ofSeconds(3).toNanos();

    private enum Phase {
        /** The node replays the records from before its start, and acts on none of them. */
        REPLAYING,
        /** The node acts on new records, but the current comparison is about an earlier state or other nodes. */
        CAUGHT_UP,
        /** The node takes part in the current comparison. */
        COMPARING
    }

    private final PeerId self;
    private final ReplicaEffects effects;
    private final ComparisonPlanner planner;
    private final PublishedResults results;
    private final int databaseMount;
    private final StartCheck start;
    private final Map<Integer, Zxid> agreements;
    private final Map<PeerId, Prepared> prepared = new TreeMap<>();
    private final Map<PeerId, Repaired> repaired = new TreeMap<>();
    private final Set<PeerId> awaited = new TreeSet<>();
    private Standing standing;
    private volatile Phase phase = Phase.REPLAYING;
    private Comparison current = new Comparison(Zxid.NONE, ComparisonKind.DIGESTS, Collections.emptySet());
    private long beganNanos;
    private boolean unpublished;
    private long hashNanos;
    private volatile StoredVerdict mark;

    /**
     * Starts with what an earlier process has stored.
     *
     * @param standings returns what a peer has stated about itself, or null
     */
    public ReplicaControl(
            PeerId self,
            StoredVerdict mark,
            int databaseMount,
            boolean scanned,
            Map<Integer, Zxid> agreements,
            Function<PeerId, @Nullable Standing> standings,
            ReplicaEffects effects,
            long now) {
        this.self = self;
        this.mark = mark;
        this.databaseMount = databaseMount;
        this.planner = new ComparisonPlanner(scanned, effects, now);
        this.results = new PublishedResults(self, effects);
        this.standing = mark.standing().isOutOfService() ? mark.standing() : Standing.UNCHECKED;
        this.start = new StartCheck(self, standings);
        this.agreements = new TreeMap<>(agreements);
        this.effects = effects;
    }

    // ---- Inputs

    /** Reports that no comparison could take this process out of service, so that it need not wait for one. */
    public synchronized void skipStartCheck() {
        if (standing == Standing.UNCHECKED) {
            endStartCheck(Standing.SERVING);
        }
    }

    /** Reports a peer's registration record, and whether the cluster had data by then. */
    public synchronized void registered(PeerId peer, boolean hasData, PeerMembers members, long now) {
        awaited.remove(peer);
        prepared.remove(peer);
        if (!isReplaying() && hasData) {
            boolean isVoter = members.voters().contains(peer);
            planner.onProcessStarted(peer, isVoter, areRowsInDoubt(), now);
            if (!isVoter) {
                start.onObserverJoined();
            }
        }
    }

    private boolean areRowsInDoubt() {
        return mark.rowsDiffer() || !current.rowDifferences().isEmpty();
    }

    /** Reports a batch with a command for the database. */
    public synchronized void databaseWritten() {
        planner.onDatabaseWritten(mark.rowsDiffer());
    }

    /** Reports that a snapshot has replaced the state, and what is stored about the rows that the database has now. */
    public synchronized void restored(boolean rowsDiffer) {
        phase = Phase.REPLAYING;
        mark = new StoredVerdict(mark.standing(), rowsDiffer);
    }

    /** Reports that the source's state has replaced this node's. */
    public synchronized void repaired() {
        standing = Standing.SERVING;
        restored(false);
        setMark(StoredVerdict.NONE, () -> "the node was repaired");
    }

    /** Reports that voters have applied a command that failed here (rule C15). Only a later comparison can accept the state. */
    public synchronized void threwAlone(String evidence) {
        if (!standing.isOutOfService()) {
            phase = isReplaying() ? Phase.REPLAYING : Phase.CAUGHT_UP;
            planner.onDoubt();
            endStartCheck(Standing.DISPUTED);
            setMark(new StoredVerdict(standing, mark.rowsDiffer()), () -> evidence);
        }
    }

    private void setMark(StoredVerdict next, Supplier<String> evidence) {
        StoredVerdict before = mark;
        mark = next;
        if (!next.equals(before)) {
            effects.storeMark(before, next, evidence.get());
        }
    }

    /** Ends the replay, because the state includes this process's registration record. */
    public synchronized void caughtUp(boolean hasData, PeerMembers members) {
        phase = Phase.CAUGHT_UP;
        if (hasData) {
            planner.onRebuilt(areRowsInDoubt());
        }
        if (standing.isOutOfService() || (hasData && !members.observers().contains(self))) {
            planner.onDoubt();
        }
    }

    public synchronized void snapshotIntervalPassed() {
        if (!isReplaying()) {
            planner.onSnapshotInterval();
        }
    }

    public synchronized void hashed(long elapsedNanos, ComparisonKind kind) {
        hashNanos = elapsedNanos;
        if (!kind.isScan()) {
            planner.onDigestsHashed(elapsedNanos, current.kind.atStart());
        }
    }

    /** Reports a record of the batch that ends at {@code position}, once that batch is applied. */
    public synchronized void applied(PeerId from, CheckRecord record, Zxid position, PeerMembers members, long now) {
        switch (record) {
            case Prepare prepare -> {
                if (!isReplaying() && takesPart(prepare.atStart(), members)) {
                    planner.onPrepare(prepare.atStart(), now);
                    start.onPrepare(position);
                    effects.prepare(position, prepare.atStart());
                }
            }
            case Prepared reply -> {
                prepared.put(from, reply);
                if (!isReplaying() && (from.equals(self) || members.voters().contains(from))) {
                    start.onPrepared(from, reply);
                }
            }
            case Compare compare -> {
                if (!compare.prepare().isBefore(current.position)) {
                    begin(compare, position, members, now);
                }
            }
            case Digest digest -> current.add(from, digest);
            case Reported report -> {
                if (isScanning()) {
                    planner.onScanProgress(now);
                }
                onReported(from, report, members);
            }
            case Probe _ -> {
                if (!isReplaying()) {
                    planner.probe(position, now);
                }
            }
            case Probed reply -> planner.onProbed(from, reply, current);
            case Repair request -> {
                if (!isReplaying()) {
                    onRepair(request, position);
                }
            }
            case Repaired outcome -> repaired.put(from, outcome);
            case CheckRecord.TakeSnapshot _ -> {}
        }
    }

    /** A scan costs the time that most voters need. One that lags or hangs must not put the next scan off. */
    private boolean isScanning() {
        return phase == Phase.COMPARING && current.kind.coversAll() && !current.hasMajorityReported();
    }

    private boolean takesPart(boolean atStart, PeerMembers members) {
        return !atStart || standing.isStarting() || members.voters().contains(self);
    }

    private void begin(Compare compare, Zxid position, PeerMembers members, long now) {
        if (unpublished) {
            publish(members);
        }
        ComparisonKind kind = compare.kind();
        current = current.next(position, kind, members.voters());
        beganNanos = now;
        prepared.values().removeIf(reply -> reply.prepare().isBefore(compare.prepare()));
        awaited.clear();
        awaited.addAll(prepared.keySet());
        awaited.removeIf(node -> kind.atStart() && !members.voters().contains(node) && !node.equals(self));
        if (isReplaying()) {
            return;
        }
        phase = Phase.CAUGHT_UP;
        if (takesPart(kind.atStart(), members)) {
            phase = Phase.COMPARING;
            start.onComparison();
            planner.onBegin(current, now);
            effects.report(position, kind, kind.forced() && isSuspended() ? Standing.SERVING : standing);
        }
    }

    private void onReported(PeerId from, Reported report, PeerMembers members) {
        current.add(from, report);
        if (from.equals(self) && report.digests() >= 0 && !isReplaying()) {
            start.onHashed();
        }
        boolean acts = phase == Phase.COMPARING && members.pendingVoters().isEmpty();
        Standing next = acts ? actOn(new Verdicts(current)) : mark.standing();
        setMark(
                new StoredVerdict(next, current.rowsDiffer(self, mark.rowsDiffer())),
                () -> current.result(Collections.emptySet()).toString());
        if (phase != Phase.COMPARING) {
            return;
        }
        unpublished = true;
        Map<Integer, Zxid> before = new TreeMap<>(agreements);
        current.unanimousMounts().forEach(mount -> agreements.put(mount, current.position));
        if (!agreements.equals(before)) {
            effects.storeAgreements(new TreeMap<>(agreements));
        }
    }

    /** Suspends or resumes this node, and returns the standing to store. */
    private Standing actOn(Verdicts verdicts) {
        Verdict own = verdicts.of(self);
        if (isSuspended()) {
            standing = verdicts.clears(self) ? Standing.SERVING : standing;
            return standing;
        } else if (own == Verdict.OUTVOTED && current.kind.hashesContents()) {
            standing = Standing.SUSPENDED;
            return standing;
        } else if (own == Verdict.OUTVOTED) {
            planner.onDoubt();
        } else if (standing.isStarting() && own == Verdict.DISPUTED && verdicts.disputesDatabase(self, databaseMount)) {
            return Standing.DISPUTED;
        } else if (own.endsSuspension() || verdicts.acceptsDatabase(self, databaseMount)) {
            return Standing.SERVING;
        }
        return mark.standing();
    }

    private void onRepair(Repair request, Zxid position) {
        if (request.source().equals(self)) {
            effects.sendState(request, position);
        }
        if (request.node().equals(self)) {
            effects.receiveState(request, position);
        }
    }

    /** Publishes a finished comparison, and returns the kind that this node should start now, or null. */
    public synchronized @Nullable ComparisonKind advance(PeerStatus status, long now) {
        if (standing.isStarting()) {
            advanceStartCheck(status, now);
        }
        if (unpublished) {
            awaited.removeIf(current::hasReported);
            if (now - beganNanos >= SILENCE_NANOS) {
                awaited.retainAll(connected(status));
            }
            // A node that hangs must not hide a difference between the others.
            if (awaited.isEmpty() || (now - beganNanos >= waitNanos() && current.hasReported(self))) {
                publish(status.members());
                if (current.kind.coversAll() && isComplete(status)) {
                    planner.onScanComplete();
                }
            }
        }
        PeerMembers members = status.members();
        boolean alone = members.voters().size() + members.observers().size() < 2 && !isSuspended();
        int rank = List.copyOf(members.voters()).indexOf(self);
        ComparisonKind due = wouldCancelAScan(now)
                ? null
                : planner.due(
                        this::nextKind,
                        standing == Standing.DISPUTED,
                        mark.rowsDiffer(),
                        rank,
                        members.voters().size(),
                        now);
        if (due != null || !status.ready()) {
            planner.postpone(now);
        }
        if (!status.ready() || alone || standing == Standing.UNCHECKED) {
            return null;
        }
        planner.proposeProbeIfDue(rank, now);
        return due;
    }

    /** Returns the least comparison that can change this node's standing. */
    private ComparisonKind nextKind() {
        if (standing == Standing.DISPUTED) {
            return ComparisonKind.START_FULL;
        }
        return isOutvoted() ? ComparisonKind.FULL : ComparisonKind.DIGESTS;
    }

    private boolean isOutvoted() {
        return !isSuspended() && new Verdicts(current).of(self) == Verdict.OUTVOTED;
    }

    private boolean wouldCancelAScan(long now) {
        boolean awaitsReports = phase == Phase.COMPARING
                && (unpublished || !awaited.isEmpty())
                && now - beganNanos < planner.allowanceNanos(waitNanos());
        return current.kind.coversAll() && (effects.isHashing() || awaitsReports);
    }

    private void publish(PeerMembers members) {
        unpublished = false;
        results.publish(current, members, awaited.stream().allMatch(current::hasReported));
    }

    /** The others' scans take about as long as this node's. */
    private long waitNanos() {
        return Math.max(10 * SILENCE_NANOS, current.kind.coversAll() ? 3 * hashNanos : 0);
    }

    /** A marked node may need the say of every voter. */
    private boolean isComplete(PeerStatus status) {
        Set<PeerId> needed = new TreeSet<>(status.members().voters());
        if (!mark.rowsDiffer()) {
            needed.retainAll(connected(status));
        }
        needed.add(self);
        return !current.wasGivenUp()
                && needed.stream().allMatch(node -> new Verdicts(current).hasFinished(node, databaseMount));
    }

    /** Publishes the comparison without the nodes that are still hashing, if a majority of the voters has finished. */
    public synchronized void conclude(PeerMembers members) {
        if (unpublished && current.hasMajorityHashed()) {
            publish(members);
        }
    }

    private void advanceStartCheck(PeerStatus status, long now) {
        boolean upToDate = status.ready() && !isReplaying();
        start.tick(upToDate, now);
        if (!upToDate) {
            return;
        }
        Comparison joined = phase == Phase.COMPARING ? current : null;
        Standing next = start.decide(standing, mark.standing() == Standing.DISPUTED, joined, status);
        if (next != standing) {
            if (joined == null || !joined.hasHashed(self)) {
                planner.onDoubt();
            }
            if (next == Standing.SERVING && start.wasGivenUp()) {
                effects.startCheckGivenUp();
            }
            endStartCheck(next);
        } else if (standing == Standing.UNCHECKED) {
            Optional.ofNullable(start.poll(joined, status, this::repliesTo)).ifPresent(effects::propose);
        }
    }

    private void endStartCheck(Standing next) {
        standing = next;
        effects.startCheckEnded();
    }

    // ---- Queries

    public boolean isReplaying() {
        return phase == Phase.REPLAYING;
    }

    /** Returns whether the rows of this node's database are known to differ from those of a majority (rule C12). */
    public boolean rowsDiffer() {
        return mark.rowsDiffer();
    }

    public synchronized Standing standing() {
        return standing;
    }

    public synchronized boolean isSuspended() {
        return standing == Standing.SUSPENDED;
    }

    /** Returns whether the latest comparison lets a repair copy this node's state. */
    public synchronized boolean allowsCopyFrom(PeerId node) {
        return results.allowsCopyFrom(node);
    }

    /** Returns why {@link #allowsCopyFrom} is false, as the predicate of a sentence. */
    public synchronized String objectionTo(PeerId node) {
        return results.objectionTo(node);
    }

    public synchronized Zxid votersAgreedAt(int mount) {
        return Zxid.max(current.votersAgreedAt(mount), agreements.getOrDefault(mount, Zxid.NONE));
    }

    /** Returns the position of the last forced comparison that no other one has cut short. */
    public synchronized Zxid lastForced() {
        return results.lastForced();
    }

    public @Nullable ReplicaComparison latest() {
        return results.latest();
    }

    /** Returns the latest comparison of all nodes and state machines if it began after the position, or else null. */
    public synchronized @Nullable ReplicaComparison fullResultAfter(Zxid position) {
        return results.requestedAfter(position);
    }

    /** Returns whether the current comparison is partial or may be given up, and began after the position. */
    public synchronized boolean isPartlyComparedAfter(Zxid position) {
        return !current.kind.isRequested() && current.position.isAfter(position);
    }

    /** Returns the nodes that have prepared for the current comparison, but have not reported yet. */
    public synchronized List<PeerId> hashing() {
        return awaited.stream().filter(node -> !current.hasReported(node)).toList();
    }

    /** Returns this node, and the voters and observers that are connected to it. */
    public Set<PeerId> connected(PeerStatus status) {
        Set<PeerId> nodes = new TreeSet<>(status.members().observers());
        nodes.add(self);
        status.peers().stream().filter(PeerStatus.Other::connected).forEach(other -> nodes.add(other.peer()));
        return nodes;
    }

    /** Returns the nodes that have replied to this or a later {@link Prepare}, and whether each is busy. */
    public synchronized Map<PeerId, Boolean> repliesTo(Zxid prepare) {
        Map<PeerId, Boolean> replies = new TreeMap<>();
        prepared.forEach((node, reply) -> {
            if (!reply.prepare().isBefore(prepare)) {
                replies.put(node, reply.busy());
            }
        });
        return replies;
    }

    /** Returns the error of a repair, which is empty after a success, or null if it has not ended. */
    public synchronized @Nullable String outcomeOf(PeerId node, Zxid request) {
        Repaired outcome = repaired.get(node);
        return outcome == null || outcome.position().isBefore(request) ? null : outcome.error();
    }
}
