package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.Zxid;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.control.CheckRecord.Compare;
import io.zab.protocol.control.CheckRecord.Digest;
import io.zab.protocol.control.CheckRecord.Prepare;
import io.zab.protocol.control.CheckRecord.Prepared;
import io.zab.protocol.control.CheckRecord.Probe;
import io.zab.protocol.control.CheckRecord.Probed;
import io.zab.protocol.control.CheckRecord.Repair;
import io.zab.protocol.control.CheckRecord.Repaired;
import io.zab.protocol.control.CheckRecord.Reported;
import io.zab.protocol.control.ScanSchedule.Need;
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
 * Decides when this node compares its state, and when it is suspended, resumed or overwritten.
 *
 * <p>These decisions concern the state at one log position. The thread that applies the log therefore passes in the records,
 * as it does for {@link io.zab.protocol.Applier}. Other threads may call the remaining methods.
 */
public final class ReplicaControl {
    /** How long to wait for a node that may be down or run an older version. */
    public static final long SILENCE_NANOS = Duration.ofSeconds(3).toNanos();

    /** What this node should start. */
    public enum Due {
        NOTHING,
        COMPARISON,
        ROUTINE_SCAN
    }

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
    private final Schedule schedule;
    private final ScanSchedule scans;
    private final WriteProbes probes;
    private final int databaseMount;

    /** Whether this node's database is a {@link io.zab.ScannedState}. */
    private final boolean scanned;

    private final StartCheck start;
    private final Map<Integer, Zxid> agreements;
    private final Map<PeerId, Prepared> prepared = new TreeMap<>();
    private final Map<PeerId, Repaired> repaired = new TreeMap<>();
    private final Set<PeerId> awaited = new TreeSet<>();
    private Standing standing;
    private volatile Phase phase = Phase.REPLAYING;
    private Comparison current =
            new Comparison(Zxid.NONE, new Compare(Zxid.NONE, false, false, false), Collections.emptySet());
    private long beganNanos;
    private boolean unpublished;
    private long hashNanos;
    private volatile ReplicaMark mark;

    // The last published comparison.
    private volatile @Nullable ReplicaComparison latest;
    private @Nullable ReplicaComparison latestFull;
    private Map<PeerId, Verdict> verdicts = Collections.emptyMap();
    private final Map<PeerId, String> objections = new TreeMap<>();
    private Zxid lastForced = Zxid.NONE;

    /**
     * Starts with what an earlier process has stored.
     *
     * @param standings returns what a peer has stated about itself, or null
     */
    public ReplicaControl(
            PeerId self,
            ReplicaMark mark,
            int databaseMount,
            boolean scanned,
            Map<Integer, Zxid> agreements,
            Function<PeerId, @Nullable Standing> standings,
            ReplicaEffects effects,
            long now) {
        this.self = self;
        this.mark = mark;
        this.databaseMount = databaseMount;
        this.scanned = scanned;
        this.scans = new ScanSchedule(now);
        this.probes = new WriteProbes(now);
        this.standing = mark.standing().isOutOfService() ? mark.standing() : Standing.UNCHECKED;
        this.start = new StartCheck(self, standings);
        this.agreements = new TreeMap<>(agreements);
        this.effects = effects;
        this.schedule = new Schedule(now);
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
            if (scanned) {
                probes.onRestart(peer);
            }
            requestScan(members.voters().contains(peer) ? Need.SOON : Need.ROUTINE);
        }
        if (!isReplaying() && hasData && !members.voters().contains(peer)) {
            schedule.onObserverJoined(now);
            start.onObserverJoined();
        }
    }

    /** A process has started, perhaps with another release or a fresh copy. */
    private void requestScan(Need need) {
        if (scanned || mark.otherRows() || !current.rowDifferences().isEmpty()) {
            scans.request(need);
        }
    }

    /** Reports a batch with a command for the database. */
    public synchronized void databaseWritten() {
        probes.onWrite();
        if (scanned || mark.otherRows()) {
            scans.request(Need.ROUTINE);
        }
    }

    /** Reports that a snapshot has replaced the state, and what is stored about the rows that the database has now. */
    public synchronized void restored(boolean otherRows) {
        phase = Phase.REPLAYING;
        mark = new ReplicaMark(mark.standing(), otherRows);
    }

    /** Reports that the source's state has replaced this node's. */
    public synchronized void repaired() {
        standing = Standing.SERVING;
        restored(false);
        setMark(ReplicaMark.NONE, () -> "the node was repaired");
    }

    private void setMark(ReplicaMark next, Supplier<String> evidence) {
        ReplicaMark before = mark;
        mark = next;
        if (!next.equals(before)) {
            effects.storeMark(before, next, evidence.get());
        }
    }

    /** Ends the replay, because the state includes this process's registration record. */
    public synchronized void caughtUp(boolean hasData, PeerMembers members) {
        phase = Phase.CAUGHT_UP;
        if (hasData) {
            requestScan(Need.SOON);
        }
        if (standing.isOutOfService() || (hasData && !members.observers().contains(self))) {
            schedule.onDoubt();
        }
    }

    public synchronized void snapshotIntervalPassed() {
        if (!isReplaying()) {
            schedule.onSnapshotInterval();
        }
    }

    public synchronized void hashed(long elapsedNanos, boolean routine) {
        hashNanos = elapsedNanos;
        if (!routine) {
            schedule.onHashed(elapsedNanos, current.atStart);
        }
    }

    /** Reports a record of the batch that ends at {@code position}, once that batch is applied. */
    public synchronized void applied(PeerId from, CheckRecord record, Zxid position, PeerMembers members, long now) {
        if (record instanceof Prepare prepare && !isReplaying() && takesPart(prepare.atStart(), members)) {
            if (prepare.atStart()) {
                schedule.onStart(now);
            } else {
                schedule.postpone(now);
            }
            start.onPrepare(position);
            effects.prepare(position, prepare.atStart());
        } else if (record instanceof Prepared reply) {
            prepared.put(from, reply);
        } else if (record instanceof Compare compare && !compare.prepare().isBefore(current.position)) {
            begin(compare, position, members, now);
        } else if (record instanceof Digest digest) {
            current.add(from, digest);
        } else if (record instanceof Reported report) {
            if (isScanning()) {
                scans.onProgress(now);
            }
            onReported(from, report, members);
        } else if (record instanceof Probe && !isReplaying()) {
            probe(position, now);
        } else if (record instanceof Probed reply) {
            // A difference that is being scanned or already reported needs no early scan.
            if (probes.differs(from, reply)
                    && !(current.isFull() && reply.position().equals(current.position))
                    && current.rowDifferences().isEmpty()) {
                scans.request(Need.SOON);
            }
        } else if (record instanceof Repair request && !isReplaying()) {
            onRepair(request, position);
        } else if (record instanceof Repaired outcome) {
            repaired.put(from, outcome);
        }
    }

    private void probe(Zxid position, long now) {
        if (scanned) {
            Probed reply = new Probed(position, effects.writesHash());
            probes.onProbe(reply, now);
            effects.propose(reply);
        }
    }

    /** A scan costs the time that most voters need. One that lags or hangs must not put the next scan off. */
    private boolean isScanning() {
        return phase == Phase.COMPARING && current.isFull() && !current.hasMajorityReported();
    }

    private boolean takesPart(boolean atStart, PeerMembers members) {
        return !atStart || standing.isStarting() || members.voters().contains(self);
    }

    private void begin(Compare compare, Zxid position, PeerMembers members, long now) {
        if (unpublished) {
            publish(members);
        }
        current = current.next(position, compare, members.voters());
        beganNanos = now;
        prepared.values().removeIf(reply -> reply.prepare().isBefore(compare.prepare()));
        awaited.clear();
        awaited.addAll(prepared.keySet());
        awaited.removeIf(node -> compare.atStart() && !members.voters().contains(node) && !node.equals(self));
        if (isReplaying()) {
            return;
        }
        phase = Phase.CAUGHT_UP;
        if (takesPart(compare.atStart(), members)) {
            phase = Phase.COMPARING;
            if (!compare.routine()) {
                schedule.onComparison(compare.atStart());
            }
            start.onComparison();
            if (current.isFull()) {
                scans.onBegin(now);
                probe(position, now);
            }
            effects.report(position, compare, compare.forced() && isSuspended() ? Standing.SERVING : standing);
        }
    }

    private void onReported(PeerId from, Reported report, PeerMembers members) {
        current.add(from, report);
        boolean acts = phase == Phase.COMPARING && members.pendingVoters().isEmpty();
        setMark(
                new ReplicaMark(
                        acts ? actOn(current.verdict(self)) : mark.standing(),
                        current.hasOtherRows(self, mark.otherRows())),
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
    private Standing actOn(Verdict own) {
        if (isSuspended()) {
            standing = own.endsSuspension() ? Standing.SERVING : standing;
            return standing;
        } else if (own == Verdict.OUTVOTED && current.routine) {
            return mark.standing();
        } else if (own == Verdict.OUTVOTED && current.confirming) {
            standing = Standing.SUSPENDED;
            return standing;
        } else if (own == Verdict.OUTVOTED) {
            schedule.onDoubt();
        } else if (standing.isStarting() && own == Verdict.DISPUTED && current.disputesDatabase(self, databaseMount)) {
            return Standing.DISPUTED;
        } else if (own.endsSuspension() || current.acceptsDatabase(self, databaseMount)) {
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

    /** Publishes a finished comparison, and returns what this node should start next. */
    public synchronized Due advance(PeerStatus status, long now) {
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
                if (current.isFull() && isComplete(status)) {
                    scans.onComplete();
                }
            }
        }
        PeerMembers members = status.members();
        boolean alone = members.voters().size() + members.observers().size() < 2 && !isSuspended();
        int rank = List.copyOf(members.voters()).indexOf(self);
        Due due = due(now, rank, members);
        if (due != Due.NOTHING || !status.ready()) {
            schedule.postpone(now);
        }
        if (!status.ready() || alone || standing == Standing.UNCHECKED) {
            return Due.NOTHING;
        }
        if (scanned && probes.poll(now, rank)) {
            effects.propose(new Probe());
        }
        return due;
    }

    /** The others' scans take about as long as this node's. */
    private long waitNanos() {
        return Math.max(10 * SILENCE_NANOS, current.isFull() ? 3 * hashNanos : 0);
    }

    /** A marked node may need the say of every voter. */
    private boolean isComplete(PeerStatus status) {
        Set<PeerId> needed = new TreeSet<>(status.members().voters());
        if (!mark.otherRows()) {
            needed.retainAll(connected(status));
        }
        needed.add(self);
        return !current.wasGivenUp() && needed.stream().allMatch(node -> current.hasFinished(node, databaseMount));
    }

    private Due due(long now, int rank, PeerMembers members) {
        boolean awaitsReports = phase == Phase.COMPARING
                && (unpublished || !awaited.isEmpty())
                && now - beganNanos < scans.allowanceNanos(waitNanos());
        if (current.isFull() && (effects.isHashing() || awaitsReports)) {
            return Due.NOTHING; // It would cancel a routine scan.
        } else if ((rank >= 0 || mark.otherRows())
                && scans.isDue(now)
                && !current.hasOlderVoter()
                && schedule.isQuiet(now, rank >= 0 ? rank : members.voters().size())) {
            return Due.ROUTINE_SCAN;
        }
        return schedule.isDue(now, rank) || (standing == Standing.DISPUTED && schedule.isRetryDue(now))
                ? Due.COMPARISON
                : Due.NOTHING;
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
                schedule.onDoubt();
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

    private void publish(PeerMembers members) {
        unpublished = false;
        ReplicaComparison result = current.result(members.observers());
        if (latest == null
                && !current.isFull()
                && result.differences().isEmpty()
                && !members.voters().contains(self)
                && current.lacksDatabase(self)) {
            return; // The voters may know of different rows from a scan that this observer has not seen.
        }
        if (result.differences().isEmpty()
                && (current.wasGivenUp()
                        || (latest == null
                                && current.lacksScanAtStart()
                                && members.voters().contains(self)))) {
            return; // The scan that follows shows whether the rows agree.
        }
        if (latest != null
                && current.earlierRows().containsAll(result.differences())
                && latest.differences().stream().anyMatch(earlier -> current.omits(earlier, members.observers()))) {
            return;
        }
        effects.compared(latest, result);
        if (current.isFull() && !current.routine) {
            verdicts = current.verdicts();
            objections.clear();
            verdicts.keySet().forEach(node -> objections.put(node, current.objectionTo(node)));
            latestFull = result;
        }
        if (current.forced && awaited.stream().allMatch(current::hasReported)) {
            lastForced = current.position;
        }
        latest = result;
    }

    // ---- Queries

    public boolean isReplaying() {
        return phase == Phase.REPLAYING;
    }

    /** Returns whether the rows of this node's database are known to differ from those of a majority (rule C12). */
    public boolean hasOtherRows() {
        return mark.otherRows();
    }

    public synchronized Standing standing() {
        return standing;
    }

    public synchronized boolean isSuspended() {
        return standing == Standing.SUSPENDED;
    }

    /** Returns whether the latest comparison lets a repair copy this node's state. */
    public synchronized boolean allowsCopyFrom(PeerId node) {
        return verdicts.getOrDefault(node, Verdict.DOUBTFUL).allowsCopy();
    }

    /** Returns why {@link #allowsCopyFrom} is false, as the predicate of a sentence. */
    public synchronized String objectionTo(PeerId node) {
        return objections.getOrDefault(node, "was not compared");
    }

    public synchronized Zxid votersAgreedAt(int mount) {
        return Zxid.max(current.votersAgreedAt(mount), agreements.getOrDefault(mount, Zxid.NONE));
    }

    /** Returns the position of the last forced comparison that no other one has cut short. */
    public synchronized Zxid lastForced() {
        return lastForced;
    }

    public @Nullable ReplicaComparison latest() {
        return latest;
    }

    /** Returns the latest comparison of all nodes and state machines if it began after the position, or else null. */
    public synchronized @Nullable ReplicaComparison fullResultAfter(Zxid position) {
        return latestFull != null && latestFull.position().isAfter(position) ? latestFull : null;
    }

    /** Returns whether the current comparison is partial or may be given up, and began after the position. */
    public synchronized boolean isPartlyComparedAfter(Zxid position) {
        return (!current.isFull() || current.routine) && current.position.isAfter(position);
    }

    /** Returns the nodes that have prepared for the current comparison, but have not reported yet. */
    public synchronized List<PeerId> hashing() {
        return awaited.stream().filter(node -> !current.hasReported(node)).toList();
    }

    public synchronized boolean needsConfirmation() {
        return standing == Standing.DISPUTED || (!isSuspended() && current.verdict(self) == Verdict.OUTVOTED);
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
