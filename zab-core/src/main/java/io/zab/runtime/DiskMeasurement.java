package io.zab.runtime;

/**
 * The free disk space at one moment.
 *
 * @param low whether this node rejects proposals
 */
record DiskMeasurement(long usableBytes, boolean low) {}
