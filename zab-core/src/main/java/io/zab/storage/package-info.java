/**
 * Stores the log, the accepted epoch and snapshots so that they survive crashes. Internal.
 *
 * <pre>
 *   DiskStore (implements Store)               orders the writes
 *      |-- SegmentedLog   log/&lt;zxid&gt;-&lt;gen&gt;.log   segments of groups; a group is the batches of one fsync
 *      |-- MetaFile       meta                   two slots; the commit point of every change except an append
 *      |-- Snapshots      snapshots/&lt;zxid&gt;.snap  written by SnapshotOutput, read by SnapshotInput
 *      |-- SpareSegments  log/next-&lt;salt&gt;.log    files of old segments, kept for reuse
 *      |-- Housekeeping   runs the writes that no commit waits for on another thread
 *      '-- Recovery       validates with LogScan, then cleans up after a crash; Quarantine moves a corrupt
 *                         or rolled-back directory to quarantine/&lt;n&gt;/
 *   Disk                  FileDisk, InMemoryDisk or the simulator's disk
 * </pre>
 *
 * <p>Start with {@link io.zab.storage.DiskStore}. {@code docs/internals/formats.md} specifies the formats and recovery
 * rules. After a crash, the log is a prefix of what was appended and includes everything reported durable.
 *
 * <p>This package uses the value types of {@code io.zab} and {@code io.zab.message}, knows nothing about roles, and is
 * wired up by {@code io.zab.runtime}. Only the log thread uses it, except that other threads do its
 * housekeeping, and write and restore snapshots.
 */
@NullMarked
package io.zab.storage;

import org.jspecify.annotations.NullMarked;
