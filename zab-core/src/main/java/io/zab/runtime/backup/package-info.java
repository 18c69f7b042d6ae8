/**
 * Backups and their restore. Internal.
 *
 * <p>{@code OnlineBackups} starts a {@code BackupJob} on a running node. {@code Salvage} writes a backup from a stopped
 * node's directory, and {@code BackupRestore} creates a data directory from a backup. A {@code BackupSource} opens a file, or
 * a cluster's folder as a {@code FolderBackup}.
 */
@NullMarked
package io.zab.runtime.backup;

import org.jspecify.annotations.NullMarked;
