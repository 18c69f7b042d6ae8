package io.zab.protocol.replica;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.control.CheckRecord;
import io.zab.protocol.control.ComparisonKind;
import io.zab.protocol.control.Control;
import io.zab.protocol.control.Standing;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Has a new process's state compared at once, and decides whether it may serve (rule C6). Nodes that start together use
 * each other's records. Times are in nanoseconds on the clock {@link #waited}. Not thread-safe.
 */
final class StartCheck {
    /** How long to wait for the nodes that the decision does not need. */
    private static final long GRACE = Duration.ofMillis(150).toNanos();

    /** A new observer compares once none has joined for this long, so that the voters hash once for all of them (rule C11). */
    private static final long GATHER = Duration.ofMillis(300).toNanos();

    /** Observers that start together wait at most this long for each other. */
    private static final long GATHER_MAX = Duration.ofSeconds(2).toNanos();

    private final PeerId self;
    private final Function<PeerId, @Nullable Standing> standings;
    private final Set<PeerId> replied = new TreeSet<>();
    private final StartProgress progress;

    /** For how long this process has been up to date. Without a leader, it cannot compare. */
    private long waited;

    private long tickedAt;
    private boolean wasUpToDate;
    private boolean contradicted;
    private boolean givenUp;

    /** The first {@link CheckRecord.Prepare} since the last comparison, until this node has used it. */
    private @Nullable Zxid prepare;

    private long preparedAt;
    private long gatheredAt = GATHER;
    private long lastStepAt = -Control.REPEAT_NANOS;

    /** Whether this node has proposed a step, and has applied none since. */
    private boolean proposing;

    StartCheck(PeerId self, Function<PeerId, @Nullable Standing> standings) {
        this.self = self;
        this.standings = standings;
        this.progress = new StartProgress(self);
    }

    void tick(boolean upToDate, long now) {
        waited += upToDate && wasUpToDate ? now - tickedAt : 0;
        wasUpToDate = upToDate;
        tickedAt = now;
    }

    void onObserverJoined() {
        gatheredAt = Math.min(waited + GATHER, GATHER_MAX);
    }

    void onPrepare(Zxid position) {
        if (prepare == null) {
            prepare = position;
            preparedAt = waited;
        }
        onStep();
    }

    /** Reports a reply of this node or of a voter. */
    void onPrepared(PeerId from, CheckRecord.Prepared reply) {
        progress.onPrepared(from, reply, waited);
    }

    void onHashed() {
        progress.onHashed();
    }

    /** Returns whether {@link #decide} has stopped waiting for a result. */
    boolean wasGivenUp() {
        return givenUp;
    }

    void onComparison() {
        prepare = null;
        onStep();
    }

    private void onStep() {
        proposing = false;
        lastStepAt = waited;
    }

    /** Returns the next standing. The comparison is null unless this process takes part in it. A marked database does not serve. */
    Standing decide(Standing standing, boolean marked, @Nullable Comparison current, PeerStatus status) {
        givenUp = false;
        if (status.members().voters().stream().allMatch(self::equals)) {
            return Standing.SERVING;
        }
        if (current != null) {
            Verdict own = new Verdicts(current).of(self);
            boolean complete = awaited(status).stream().allMatch(current::hasHashed);
            if (!marked && (own.endsSuspension() || (complete && !own.isContradicted()))) {
                return Standing.SERVING;
            }
            contradicted |= own.isContradicted();
            if (complete && current.kind.hashesContents()) {
                return Standing.DISPUTED;
            }
        }
        progress.update(
                status, current != null && !current.hasReported(self), nodes -> canDecide(nodes, status), waited);
        if (!progress.hasStalled(waited)) {
            return standing;
        }
        givenUp = true;
        return contradicted || marked ? Standing.DISPUTED : Standing.SERVING;
    }

    /** Returns this node and the connected voters. One that still replays its log does not reply. */
    private Set<PeerId> awaited(PeerStatus status) {
        Set<PeerId> nodes = new TreeSet<>();
        status.peers().stream()
                .filter(PeerStatus.Other::connected)
                .map(PeerStatus.Other::peer)
                .filter(voter -> waited < ReplicaControl.SILENCE_NANOS
                        || replied.contains(voter)
                        || standings.apply(voter) == Standing.SERVING)
                .forEach(nodes::add);
        nodes.add(self);
        return nodes;
    }

    /** Returns the record to propose now, if any. Each may be lost. */
    @Nullable
    CheckRecord poll(@Nullable Comparison current, PeerStatus status, Function<Zxid, Map<PeerId, Boolean>> repliesTo) {
        // Retries slow down, because a node that has been busy for long is likely to stay busy.
        long retry = Math.min(waited / 4, Control.REPEAT_NANOS);
        long pause = Control.REPEAT_NANOS;
        if (prepare != null) {
            Map<PeerId, Boolean> busy = repliesTo.apply(prepare);
            replied.addAll(busy.keySet());
            Set<PeerId> idle = new TreeSet<>(busy.keySet());
            idle.removeIf(node -> busy.getOrDefault(node, true));
            if (areEnough(idle, status)
                    && !awaitsAHash(current, status)
                    && (waited >= gatheredAt || status.members().voters().contains(self))) {
                CheckRecord compare = new CheckRecord.Compare(
                        prepare, contradicted ? ComparisonKind.START_FULL : ComparisonKind.START);
                prepare = null;
                return propose(compare);
            }
            pause = busy.containsValue(true) && !canDecide(idle, status) ? retry : pause;
        } else if (current != null) {
            boolean ended = new Verdicts(current).of(self) == Verdict.OUTVOTED
                    || awaited(status).stream().allMatch(current::hasReported);
            pause = ended ? retry : ReplicaControl.SILENCE_NANOS;
        }
        return waited - lastStepAt >= (proposing ? Control.REPEAT_NANOS : pause)
                ? propose(new CheckRecord.Prepare(true))
                : null;
    }

    /** A new comparison would discard the digest of a slow voter each time, although only that one can decide. */
    private boolean awaitsAHash(@Nullable Comparison current, PeerStatus status) {
        return current != null
                && !contradicted
                && current.hasHashed(self)
                && awaited(status).stream()
                        .anyMatch(node -> !current.hasReported(node) && progress.isAdvancing(node, waited));
    }

    private CheckRecord propose(CheckRecord step) {
        proposing = true;
        lastStepAt = waited;
        return step;
    }

    private boolean areEnough(Set<PeerId> idle, PeerStatus status) {
        return waited - preparedAt >= GRACE
                ? canDecide(idle, status)
                : idle.containsAll(awaited(status))
                        && idle.containsAll(status.members().observers());
    }

    private boolean canDecide(Set<PeerId> idle, PeerStatus status) {
        Set<PeerId> voters = status.members().voters();
        long deciding = idle.stream()
                .filter(voters::contains)
                .filter(voter -> voter.equals(self) ? !contradicted : standings.apply(voter) != Standing.SUSPENDED)
                .count();
        return idle.containsAll(awaited(status)) || (idle.contains(self) && 2 * deciding > voters.size());
    }
}
