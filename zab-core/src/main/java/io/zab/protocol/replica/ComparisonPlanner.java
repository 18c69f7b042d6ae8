package io.zab.protocol.replica;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.control.CheckRecord.Probe;
import io.zab.protocol.control.CheckRecord.Probed;
import io.zab.protocol.control.ComparisonKind;
import io.zab.protocol.replica.ScanSchedule.Need;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a running node starts a comparison by itself, and of which kind. It alone knows the {@link Schedule} of the digests,
 * the {@link ScanSchedule} and the {@link WriteProbes}. Times are in nanoseconds. Not thread-safe.
 */
final class ComparisonPlanner {
    private final Schedule digests;
    private final ScanSchedule scans;
    private final WriteProbes probes;
    private final ReplicaEffects effects;

    /** Whether this node's database is a {@link io.zab.ScannedState}. */
    private final boolean scanned;

    ComparisonPlanner(boolean scanned, ReplicaEffects effects, long now) {
        this.scanned = scanned;
        this.effects = effects;
        digests = new Schedule(now);
        scans = new ScanSchedule(now);
        probes = new WriteProbes(now);
    }

    // ---- Reasons to compare

    /**
     * Another process has started, perhaps with another release or a fresh copy.
     *
     * @param rowsInDoubt whether rows are known to differ, so that the start may have changed that (rule C14)
     */
    void onProcessStarted(PeerId peer, boolean isVoter, boolean rowsInDoubt, long now) {
        if (scanned) {
            probes.onRestart(peer);
        }
        requestScan(isVoter ? Need.SOON : Need.EVENTUALLY, rowsInDoubt);
        if (!isVoter) {
            digests.onObserverJoined(now);
        }
    }

    /** This process has replayed or restored data. */
    void onRebuilt(boolean rowsInDoubt) {
        requestScan(Need.SOON, rowsInDoubt);
    }

    void onDatabaseWritten(boolean rowsDiffer) {
        probes.onWrite();
        requestScan(Need.EVENTUALLY, rowsDiffer);
    }

    private void requestScan(Need need, boolean rowsInDoubt) {
        if (scanned || rowsInDoubt) {
            scans.request(need);
        }
    }

    /** This node's state was rebuilt, or others contradict it. */
    void onDoubt() {
        digests.onDoubt();
    }

    void onSnapshotInterval() {
        digests.onSnapshotInterval();
    }

    /** Replies to a probe. */
    void probe(Zxid position, long now) {
        if (scanned) {
            Probed reply = new Probed(position, effects.writesHash());
            probes.onProbe(reply, now);
            effects.propose(reply);
        }
    }

    void onProbed(PeerId from, Probed reply, Comparison current) {
        // A difference that is being scanned or already reported needs no early scan.
        if (probes.differs(from, reply)
                && !(current.kind.coversAll() && reply.position().equals(current.position))
                && current.rowDifferences().isEmpty()) {
            scans.request(Need.SOON);
        }
    }

    // ---- The progress of any node's comparison

    void onPrepare(boolean atStart, long now) {
        if (atStart) {
            digests.onStart(now);
        } else {
            digests.postpone(now);
        }
    }

    void onBegin(Comparison begun, long now) {
        if (!begun.kind.isScan()) {
            digests.onComparison(begun.kind.atStart());
        }
        if (begun.kind.coversAll()) {
            scans.onBegin(now);
            probe(begun.position, now);
        }
    }

    void onDigestsHashed(long nanos, boolean atStart) {
        digests.onHashed(nanos, atStart);
    }

    void onScanProgress(long now) {
        scans.onProgress(now);
    }

    void onScanComplete() {
        scans.onComplete();
    }

    /** Returns how long a slower node may scan before the next comparison cancels that. */
    long allowanceNanos(long usual) {
        return scans.allowanceNanos(usual);
    }

    // ---- Decisions

    /**
     * Returns the kind that is due, or null.
     *
     * @param rank this node's index among the voters, or -1 on an observer
     * @param next returns the kind that this node's standing calls for
     */
    @Nullable
    ComparisonKind due(
            Supplier<ComparisonKind> next, boolean disputed, boolean rowsDiffer, int rank, int voters, long now) {
        if ((rank >= 0 || rowsDiffer) && scans.isDue(now) && digests.isQuiet(now, rank >= 0 ? rank : voters)) {
            return ComparisonKind.SCAN;
        }
        return digests.isDue(now, rank) || (disputed && digests.isRetryDue(now)) ? next.get() : null;
    }

    /** This node is starting a comparison, or cannot. */
    void postpone(long now) {
        digests.postpone(now);
    }

    void proposeProbeIfDue(int rank, long now) {
        if (scanned && probes.poll(now, rank)) {
            effects.propose(new Probe());
        }
    }
}
