package io.zab.protocol;

import io.zab.PeerId;
import java.time.Duration;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a peer remembers from one attempt to have a leader to the next: whom not to follow for a while, how long not to stand, and above which
 * promises to choose. Liveness only; lost at a restart.
 */
final class ElectionState {
    /** In times of the limit for a stalled disk. */
    private static final int COOL_DOWN = 30;
    /** In follower timeouts: for so long the times count that a leader made way for one peer. */
    private static final int LOCKED_OUT_TIMEOUTS = 30;

    /** So many times as long as usual an attempt may take at most, after others have taken too long. */
    private static final int TIMEOUT_MULTIPLIER_MAX = 4;

    private record Skipped(long epoch, long until) {}

    private record LockedOut(int times, long since) {}

    private final PeerContext context;
    private final TreeMap<PeerId, Skipped> skipped = new TreeMap<>();
    private final TreeMap<PeerId, LockedOut> lockedOut = new TreeMap<>();
    private long backoffUntil = Long.MIN_VALUE;
    private long diskTransferAt = Long.MIN_VALUE;
    private int failures;
    private int timeouts;
    private @Nullable ElectionSuspension suspension;
    private @Nullable String refusal;
    private long highestAcceptedEpoch;

    ElectionState(PeerContext context) {
        this.context = context;
    }

    /** A session with this leader failed: give another one its turn. */
    void skip(PeerId leader, long epoch) {
        skip(leader, epoch, context.settings.timings().followerTimeout().toNanos());
    }

    /** As {@link #skip(PeerId, long)}, for a moment: only so that failing again and again keeps nobody busy. */
    void skipBriefly(PeerId leader, long epoch) {
        skip(leader, epoch, context.settings.timings().heartbeat().toNanos());
    }

    private void skip(PeerId leader, long epoch, long nanos) {
        skipped.put(leader, new Skipped(epoch, context.now + nanos));
    }

    boolean isSkipped(PeerId leader, long epoch) {
        Skipped entry = skipped.get(leader);
        return entry != null && entry.epoch == epoch && context.now - entry.until < 0;
    }

    /** A leadership of this peer ended before it was established: the next-best candidate gets its turn. */
    void recordLeadershipFailure() {
        failures++;
        // Longer than the attempt of whoever is next, or the two would take turns for ever, and a third never stand.
        int lasted = Math.max(1, Math.min(timeouts, TIMEOUT_MULTIPLIER_MAX));
        long timeout = lasted * context.settings.timings().followerTimeout().toNanos();
        long pause = timeout + context.random.nextLong(Math.max(1, timeout));
        if (failures >= 3) {
            context.effects.mark(Mark.FAILED_THREE_TIMES);
            pause = Math.max(pause, 1_000_000_000L);
        }
        backoffUntil = context.now + pause;
    }

    /**
     * A limit of time has ended an attempt to have a leader. Perhaps disks or links take their time today: an established leader would bear that, and each attempt begins anew, so the next
     * one is given more.
     */
    void recordTimeout() {
        timeouts++;
    }

    /** So many times such a limit is given now. */
    int timeoutMultiplier() {
        return Math.min(1 + timeouts, TIMEOUT_MULTIPLIER_MAX);
    }

    /** Such a limit, in nanoseconds, as it is now. */
    long scaledNanos(Duration limit) {
        return timeoutMultiplier() * limit.toNanos();
    }

    boolean isBackingOff() {
        return backoffUntil != Long.MIN_VALUE && context.now - backoffUntil < 0;
    }

    /** There is a leader, this peer or another: what failed before says nothing of the next time. */
    void resetFailures() {
        failures = 0;
        timeouts = 0;
        backoffUntil = Long.MIN_VALUE;
        suspension = null;
        refusal = null;
    }

    /** This peer begins to lead. */
    void clearSuspension() {
        suspension = null;
    }

    /** This peer gives its leadership up, for a reason that perhaps only people can remove. */
    void suspend(String why, Set<PeerId> present) {
        suspension = new ElectionSuspension(context, why, present);
        refusal = null;
    }

    /** Whether to lead once more would come to the same end as the last time. */
    boolean isSuspended() {
        return suspension != null && suspension.stillApplies(context);
    }

    /** Why it did so the last time, null if there was a leader since, or nothing was in the way. */
    @Nullable
    String suspensionReason() {
        return suspension == null ? null : suspension.reason;
    }

    /** A leader does not take this peer's history. */
    void recordRejection(String why) {
        refusal = why;
    }

    /** Why a leader has refused this peer's history; null if there has been a leader since. */
    @Nullable
    String rejectionReason() {
        return refusal;
    }

    /** This peer has handed over since its disk was stalled. */
    void recordDiskTransfer() {
        diskTransferAt = context.now;
    }

    /** Whether it may do so: two peers with bad disks must not pass the leadership to and fro. */
    boolean mayTransferForDisk() {
        long coolDown = COOL_DOWN * context.settings.timings().diskStall().toNanos();
        return diskTransferAt == Long.MIN_VALUE || context.now - diskTransferAt >= coolDown;
    }

    /** A voter that counts showed this promise; the next epoch is chosen above it, unless it is absurd. */
    void recordAcceptedEpoch(long epoch) {
        if (epoch <= context.promise().epoch() + PeerContext.PROMISE_GAP_MAX) {
            highestAcceptedEpoch = Math.max(highestAcceptedEpoch, epoch);
        }
    }

    long highestAcceptedEpoch() {
        return highestAcceptedEpoch;
    }

    /**
     * Whether this leader should make way for a peer with a higher promise; at most three times for each in {@value #LOCKED_OUT_TIMEOUTS} follower
     * timeouts, since it may be broken and come again and again. Whoever is not broken gets in after that.
     */
    boolean tryYieldTo(PeerId peer) {
        LockedOut earlier = lockedOut.get(peer);
        long counts = LOCKED_OUT_TIMEOUTS
                * context.settings.timings().followerTimeout().toNanos();
        LockedOut now = earlier == null || context.now - earlier.since >= counts
                ? new LockedOut(1, context.now)
                : new LockedOut(earlier.times + 1, earlier.since);
        lockedOut.put(peer, now);
        return now.times <= 3;
    }
}
