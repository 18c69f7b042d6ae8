package io.zab.protocol.state;

import io.zab.PeerId;
import io.zab.protocol.Mark;
import io.zab.protocol.PeerSettings;
import java.time.Duration;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * State kept between election attempts: which leaders to skip, how long to back off as a candidate, and the highest
 * accepted epoch seen. It affects only liveness and is lost on restart.
 */
public final class ElectionState {
    /** A stall of this many disk stall limits may still be one slow fsync. */
    public static final int SLOW_FSYNC_LIMITS = 5;

    /** Minimum time between transfers caused by a stalled disk, in multiples of the disk stall limit. */
    private static final int COOL_DOWN = 30;
    /** Length of the period in which {@link #tryYieldTo} counts attempts, in follower timeouts. */
    private static final int YIELD_PERIOD_TIMEOUTS = 30;

    /** The largest factor by which timeouts grow after attempts have timed out. */
    private static final int TIMEOUT_MULTIPLIER_MAX = 4;

    /** How long an election waits for one write, and remembers a slow one, in multiples of the disk stall limit. */
    private static final int SLOW_DISK_LIMITS = 30;

    private record Skipped(long epoch, long until) {}

    private record LockedOut(int times, long since) {}

    private final PeerContext context;
    private final TreeMap<PeerId, Skipped> skipped = new TreeMap<>();
    private final TreeMap<PeerId, LockedOut> lockedOut = new TreeMap<>();
    private long backoffUntil = Long.MIN_VALUE;
    private long diskTransferAt = Long.MIN_VALUE;
    private long slowDisksUntil = Long.MIN_VALUE;
    private int diskStepDowns;
    private int failures;
    private int timeouts;
    private @Nullable ElectionSuspension suspension;
    private @Nullable String rejection;
    private long highestAcceptedEpoch;

    ElectionState(PeerContext context) {
        this.context = context;
    }

    /** Skips this leader for a while after a failed session, so that another one gets a turn. */
    public void skip(PeerId leader, long epoch) {
        skip(leader, epoch, retryNanos());
    }

    /** Skips this leader for one heartbeat interval, just enough to avoid a busy retry loop. */
    public void skipBriefly(PeerId leader, long epoch) {
        skip(leader, epoch, context.settings.timings().heartbeat().toNanos());
    }

    /** A long follower timeout is meant for slow peers, so it delays a retry only once an attempt has timed out. */
    private long retryNanos() {
        PeerSettings.Timings timings = context.settings.timings();
        long follower = timings.followerTimeout().toNanos();
        return timeouts > 0
                ? follower
                : Math.min(
                        follower,
                        Math.max(1_000_000_000L, 10 * timings.heartbeat().toNanos()));
    }

    private void skip(PeerId leader, long epoch, long nanos) {
        skipped.values().removeIf(entry -> context.protocolNanos() - entry.until >= 0);
        skipped.put(leader, new Skipped(epoch, context.protocolNanos() + nanos));
    }

    public boolean isSkipped(PeerId leader, long epoch) {
        Skipped entry = skipped.get(leader);
        return entry != null && entry.epoch == epoch && context.protocolNanos() - entry.until < 0;
    }

    /** Backs off after this peer failed to become established, so that the next-best candidate gets a turn. */
    public void recordLeadershipFailure() {
        failures++;
        // Outlast the next candidate's attempt. Otherwise two candidates could alternate forever and starve a third.
        int multiplier = Math.clamp(timeouts, 1, TIMEOUT_MULTIPLIER_MAX);
        long timeout = multiplier * retryNanos();
        long pause = timeout + context.random.nextLong(Math.max(1, timeout));
        if (failures >= 3) {
            context.effects.mark(Mark.FAILED_THREE_TIMES);
            pause = Math.max(pause, 1_000_000_000L);
        }
        backoffUntil = context.protocolNanos() + pause;
    }

    /**
     * Records that an attempt to establish a leader timed out, so that the next attempt gets more time. Each attempt
     * starts from scratch, so slow disks or links that an established leader tolerates could otherwise fail them all.
     */
    public void recordTimeout() {
        timeouts++;
    }

    /** The factor currently applied to election timeouts. */
    private int timeoutMultiplier() {
        return Math.min(1 + timeouts, TIMEOUT_MULTIPLIER_MAX);
    }

    /** Returns {@code limit} times the timeout multiplier, in nanoseconds. */
    public long scaledNanos(Duration limit) {
        return timeoutMultiplier() * limit.toNanos();
    }

    public boolean isBackingOff() {
        return backoffUntil != Long.MIN_VALUE && context.protocolNanos() - backoffUntil < 0;
    }

    /** Forgets earlier failures once any leader is established. */
    public void resetFailures() {
        failures = 0;
        timeouts = 0;
        diskStepDowns = 0;
        backoffUntil = Long.MIN_VALUE;
        suspension = null;
        rejection = null;
    }

    /** Called when this peer starts to lead. */
    public void clearSuspension() {
        suspension = null;
    }

    /** Suspends this peer's candidacy after it stepped down for a reason that may need an operator. */
    public void suspend(String reason, Set<PeerId> present) {
        suspension = new ElectionSuspension(context, reason, present);
        rejection = null;
    }

    /** Whether another attempt to lead would fail in the same way as the last one. */
    public boolean isSuspended() {
        return suspension != null && suspension.stillApplies(context);
    }

    /** Why the candidacy was suspended, or null if there is no suspension on record. */
    public @Nullable String suspensionReason() {
        return suspension == null ? null : suspension.reason;
    }

    /** Records that a leader rejected this peer's history, or could not take it as an observer. */
    public void recordRejection(String reason) {
        rejection = reason;
    }

    /** Why a leader rejected this peer, or null if a leader has been established since. */
    public @Nullable String rejectionReason() {
        return rejection;
    }

    /** Whether a disk with this wait is slow, but cannot be taken for hung yet. */
    public boolean isWorthAwaiting(long diskWaitNanos) {
        long limit = context.settings.timings().diskStall().toNanos();
        return diskWaitNanos > limit / 2 && diskWaitNanos <= SLOW_DISK_LIMITS * limit;
    }

    /** Records the wait of a completed write, or one that this peer's leader reports. */
    public void recordDiskWait(long nanos) {
        if (isWorthAwaiting(nanos)) {
            slowDisksUntil = context.protocolNanos()
                    + SLOW_DISK_LIMITS * context.settings.timings().diskStall().toNanos();
        }
    }

    public void recordDiskStepDown() {
        recordTimeout();
        diskStepDowns++;
    }

    /**
     * For how many disk stall limits a prospective leader tolerates a stall. It writes before its followers do, so only
     * earlier writes can suggest that their disks are just as slow.
     */
    public int diskStallMultiplier() {
        return context.protocolNanos() < slowDisksUntil
                ? SLOW_FSYNC_LIMITS * Math.max(1, diskStepDowns)
                : timeoutMultiplier();
    }

    /** Records that this peer transferred leadership because its disk stalled. */
    public void recordDiskTransfer() {
        diskTransferAt = context.protocolNanos();
    }

    /** Whether the cool-down has passed. It keeps two peers with bad disks from passing leadership back and forth. */
    public boolean mayTransferForDisk() {
        long coolDown = COOL_DOWN * context.settings.timings().diskStall().toNanos();
        return diskTransferAt == Long.MIN_VALUE || context.protocolNanos() - diskTransferAt >= coolDown;
    }

    /** Records another peer's accepted epoch so that the next epoch is chosen above it. Ignores implausible values. */
    public void recordAcceptedEpoch(long epoch) {
        if (epoch <= context.promise().epoch() + PeerContext.PROMISE_GAP_MAX) {
            highestAcceptedEpoch = Math.max(highestAcceptedEpoch, epoch);
        }
    }

    public long highestAcceptedEpoch() {
        return highestAcceptedEpoch;
    }

    /**
     * Whether this leader should start a new epoch for a peer that has accepted a higher one. A faulty peer could ask
     * forever, so each peer gets at most three attempts per {@value #YIELD_PERIOD_TIMEOUTS} follower timeouts. A
     * healthy peer can join in the next period at the latest.
     */
    public boolean tryYieldTo(PeerId peer) {
        LockedOut earlier = lockedOut.get(peer);
        long periodNanos = YIELD_PERIOD_TIMEOUTS
                * context.settings.timings().followerTimeout().toNanos();
        LockedOut now = earlier == null || context.protocolNanos() - earlier.since >= periodNanos
                ? new LockedOut(1, context.protocolNanos())
                : new LockedOut(earlier.times + 1, earlier.since);
        lockedOut.values().removeIf(entry -> context.protocolNanos() - entry.since >= periodNanos);
        lockedOut.put(peer, now);
        return now.times <= 3;
    }
}
