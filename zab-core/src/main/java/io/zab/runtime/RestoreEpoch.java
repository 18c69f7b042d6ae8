package io.zab.runtime;

import io.zab.ZabException;
import io.zab.Zxid;
import java.time.Duration;
import java.time.Instant;

/**
 * The accepted epoch of a restored cluster. It must be at least as high as every epoch that the old cluster, or an
 * earlier restore, has reached since the backup. The backup does not record those, so the clock bounds them.
 *
 * @param value the epoch
 * @param delay how long the restore must wait, so that a later restore gets a higher value from the clock
 * @param repeatable whether neither the clock nor the caller decided the value, so another restore would get it too
 */
record RestoreEpoch(long value, Duration delay, boolean repeatable) {
    /** Leaves half of all epochs to the new cluster. */
    static final long MAX = 1L << 28;

    static final Instant ORIGIN = Instant.parse("2025-01-01T00:00:00Z");
    static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final long MARGIN = 1_000;

    /**
     * Chooses the highest of the backup's epoch plus a margin, the number of the clock's next interval, and
     * {@code epochAbove}.
     *
     * @throws ZabException if that exceeds {@link #MAX}
     */
    static RestoreEpoch choose(Zxid backup, Instant now, long epochAbove) {
        long fromBackup = backup.epoch() + MARGIN;
        long fromClock = Math.floorDiv(Duration.between(ORIGIN, now).getSeconds(), INTERVAL.getSeconds()) + 1;
        requireInRange(epochAbove, "epochAbove is " + epochAbove, "Pass an epoch, not a token or a whole zxid");
        requireInRange(fromClock, "the clock shows " + now, "Correct the clock");
        requireInRange(fromBackup, "the backup has epoch " + backup.epoch(), "Use an earlier backup");
        long value = Math.max(Math.max(fromBackup, fromClock), epochAbove);
        Duration delay =
                value == fromClock ? Duration.between(now, ORIGIN.plus(INTERVAL.multipliedBy(value))) : Duration.ZERO;
        return new RestoreEpoch(value, delay, value > fromClock && value > epochAbove);
    }

    private static void requireInRange(long epoch, String source, String remedy) {
        if (epoch > MAX) {
            throw new ZabException("Cannot restore: " + source + ", so the new cluster would start above epoch " + MAX
                    + ", which is the limit. " + remedy);
        }
    }
}
