package io.zab.runtime.backup;

import io.zab.ZabException;
import io.zab.Zxid;
import java.time.Duration;
import java.time.Instant;

/**
 * The accepted epoch of a restored cluster. It must be at least as high as every epoch that the old cluster, or an
 * earlier restore, has reached since the backup. The backup does not record those, so the clock or the caller bounds
 * them. The backup itself never decides the value: each restore of that file would get the same one.
 *
 * @param value the epoch
 * @param delay how long the restore must wait, so that a later restore gets a higher value from the clock
 * @param aheadOfClock whether the caller's value exceeds the clock's, so that the clock does not bound the new cluster
 */
public record RestoreEpoch(long value, Duration delay, boolean aheadOfClock) {
    /** Leaves half of all epochs to the new cluster. */
    public static final long MAX = 1L << 28;

    static final Instant ORIGIN = Instant.parse("2025-01-01T00:00:00Z");
    static final Duration INTERVAL = Duration.ofSeconds(10);

    /** The clock is trusted only if it leaves room for this many elections after the backup. */
    private static final long MARGIN = 1_000;

    /**
     * Chooses the higher of {@code epochAbove} and the number of the clock's next interval.
     *
     * @throws ZabException if that exceeds {@link #MAX}, or if neither of the two bounds the backup's cluster
     */
    static RestoreEpoch choose(Zxid backup, Instant now, long epochAbove) {
        long fromClock = Math.floorDiv(Duration.between(ORIGIN, now).getSeconds(), INTERVAL.getSeconds()) + 1;
        requireInRange(epochAbove, "epochAbove is " + epochAbove, "Pass an epoch, not a token or a whole zxid");
        requireInRange(fromClock, "the clock shows " + now, "Correct the clock");
        requireInRange(backup.epoch(), "the backup has epoch " + backup.epoch(), "Use an earlier backup");
        if (fromClock < backup.epoch() + MARGIN && epochAbove < backup.epoch()) {
            throw new ZabException("Not restored: fencing tokens could repeat. The backup records epoch "
                    + backup.epoch()
                    + ", which the clock does not cover until " + startOf(backup.epoch() + MARGIN) + ", and it shows "
                    + now + ". Either the clock is wrong or the backup's cluster was itself restored. Pass epochAbove"
                    + " (--epoch-above): the highest epoch that this cluster or any restore of it has used, at least "
                    + backup.epoch());
        }
        return epochAbove > fromClock
                ? new RestoreEpoch(epochAbove, Duration.ZERO, true)
                : new RestoreEpoch(fromClock, Duration.between(now, startOf(fromClock)), false);
    }

    private static Instant startOf(long interval) {
        return ORIGIN.plus(INTERVAL.multipliedBy(interval));
    }

    private static void requireInRange(long epoch, String source, String remedy) {
        if (epoch > MAX) {
            throw new ZabException("Cannot restore: " + source + ", so the new cluster would start above epoch " + MAX
                    + ", which is the limit. " + remedy);
        }
    }
}
