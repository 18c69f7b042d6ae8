/**
 * Continuous backups: the copy of a node's committed log beside its full backups. Internal.
 *
 * <p>{@code LogCopy} takes batches from the {@code AppliedLog}, and its {@code LogWriter} appends them to {@code LogFile}s.
 * {@code ClusterFiles} finds the {@code Period} that leads from a full backup to a {@code Moment}. {@code LogCleanup} deletes files.
 */
@NullMarked
package io.zab.runtime.continuous;

import org.jspecify.annotations.NullMarked;
