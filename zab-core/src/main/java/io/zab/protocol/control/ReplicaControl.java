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
import io.zab.protocol.control.CheckRecord.Repair;
import io.zab.protocol.control.CheckRecord.Repaired;
import io.zab.protocol.control.CheckRecord.Reported;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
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
    private volatile boolean otherRows;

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
            boolean suspended,
            Map<Integer, Zxid> agreements,
            Function<PeerId, @Nullable Standing> standings,
            ReplicaEffects effects,
            long now) {
        this.self = self;
        this.standing = suspended ? Standing.SUSPENDED : Standing.UNCHECKED;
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
        if (!isReplaying() && hasData && !members.voters().contains(peer)) {
            schedule.onObserverJoined(now);
            start.onObserverJoined();
        }
    }

    /** Reports that a snapshot has replaced the state. */
    public synchronized void restored() {
        phase = Phase.REPLAYING;
    }

    /** Reports what is stored about the rows of a database that was just opened or restored. */
    public synchronized void databaseOpened(boolean hasOtherRows) {
        otherRows = hasOtherRows;
    }

    /** Reports that the source's state has replaced this node's. */
    public synchronized void repaired() {
        standing = Standing.SERVING;
        restored();
    }

    /** Ends the replay, because the state includes this process's registration record. */
    public synchronized void caughtUp(boolean hasData, PeerMembers members) {
        phase = Phase.CAUGHT_UP;
        if (isSuspended() || (hasData && !members.observers().contains(self))) {
            schedule.onDoubt();
        }
    }

    public synchronized void snapshotIntervalPassed() {
        if (!isReplaying()) {
            schedule.onSnapshotInterval();
        }
    }

    public synchronized void hashed(long elapsedNanos) {
        schedule.onHashed(elapsedNanos, current.atStart);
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
            onReported(from, report, members);
        } else if (record instanceof Repair request && !isReplaying()) {
            onRepair(request, position);
        } else if (record instanceof Repaired outcome) {
            repaired.put(from, outcome);
        }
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
            schedule.onComparison(compare.atStart());
            start.onComparison();
            effects.report(position, compare, compare.forced() && isSuspended() ? Standing.SERVING : standing);
        }
    }

    private void onReported(PeerId from, Reported report, PeerMembers members) {
        current.add(from, report);
        otherRows = current.hasOtherRows(self, otherRows);
        if (phase != Phase.COMPARING) {
            return;
        }
        unpublished = true;
        if (members.pendingVoters().isEmpty()) {
            actOn(current.verdict(self));
        }
        Map<Integer, Zxid> before = new TreeMap<>(agreements);
        current.unanimousMounts().forEach(mount -> agreements.put(mount, current.position));
        if (!agreements.equals(before)) {
            effects.storeAgreements(new TreeMap<>(agreements));
        }
    }

    private void actOn(Verdict own) {
        if (isSuspended()) {
            if (own.endsSuspension()) {
                resume();
            }
        } else if (own == Verdict.OUTVOTED) {
            if (current.confirming) {
                suspend();
            } else {
                schedule.onDoubt();
            }
        }
    }

    private void suspend() {
        standing = Standing.SUSPENDED;
        effects.suspend(current.result(Collections.emptySet()));
    }

    private void resume() {
        standing = Standing.SERVING;
        effects.resume(current.result(Collections.emptySet()));
    }

    private void onRepair(Repair request, Zxid position) {
        if (request.source().equals(self)) {
            effects.sendState(request, position);
        }
        if (request.node().equals(self)) {
            effects.receiveState(request, position);
        }
    }

    /** Publishes a finished comparison, and returns whether this node should start the next one. */
    public synchronized boolean advance(PeerStatus status, long now) {
        if (standing.isStarting()) {
            advanceStartCheck(status, now);
        }
        if (unpublished) {
            awaited.removeIf(current::hasReported);
            if (now - beganNanos >= SILENCE_NANOS) {
                awaited.retainAll(connected(status));
            }
            // A node that hangs must not hide a difference between the others. Their scans take about as long as this
            // node's.
            long waitNanos = Math.max(10 * SILENCE_NANOS, current.isFull() ? 3 * schedule.hashNanos() : 0);
            if (awaited.isEmpty() || (now - beganNanos >= waitNanos && current.hasReported(self))) {
                publish(status.members());
            }
        }
        PeerMembers members = status.members();
        boolean alone = members.voters().size() + members.observers().size() < 2 && !isSuspended();
        boolean due = schedule.isDue(now, List.copyOf(members.voters()).indexOf(self))
                || (standing == Standing.DISPUTED && schedule.isRetryDue(now));
        if (due || !status.ready()) {
            schedule.postpone(now);
        }
        return due && status.ready() && !alone && standing != Standing.UNCHECKED;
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
        Standing next = start.decide(standing, joined, status);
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
        if (latest != null
                && current.rowDifferences().containsAll(result.differences())
                && latest.differences().stream().anyMatch(earlier -> current.omits(earlier, members.observers()))) {
            return;
        }
        effects.compared(latest, result);
        if (current.isFull()) {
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
        return otherRows;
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

    /** Returns whether the current comparison is not a full one, and began after the position. */
    public synchronized boolean isPartlyComparedAfter(Zxid position) {
        return !current.isFull() && current.position.isAfter(position);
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
