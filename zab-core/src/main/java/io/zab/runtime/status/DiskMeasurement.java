package io.zab.runtime.status;

import org.jspecify.annotations.Nullable;

/**
 * The state of the data directory at one moment. The node rejects proposals if the space is low or files are lost.
 *
 * @param loss which files are lost and what to do, or null
 */
public record DiskMeasurement(
        long usableBytes, boolean low, @Nullable String loss) {}
