package io.zab.benchmarks.load;

import java.time.Duration;

/**
 * The length of a measurement.
 *
 * @param warmUp how long the load runs before results count
 * @param measured how long results count
 */
public record Timing(Duration warmUp, Duration measured) {
    /** A load that is already warm runs a fifth longer, so that its requests are flowing when results begin to count. */
    public static Timing afterRamp(Duration measured) {
        return new Timing(measured.dividedBy(5), measured);
    }
}
