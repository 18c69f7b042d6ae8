package io.zab.benchmarks.load;

import java.time.Duration;

/**
 * The length of a measurement.
 *
 * @param warmUp how long the load runs before results count
 * @param measured how long results count
 */
public record Timing(Duration warmUp, Duration measured) {}
