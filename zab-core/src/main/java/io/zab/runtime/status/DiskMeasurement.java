package io.zab.runtime.status;

/**
 * The free disk space at one moment.
 *
 * @param low whether this node rejects proposals
 */
public record DiskMeasurement(long usableBytes, boolean low) {}
