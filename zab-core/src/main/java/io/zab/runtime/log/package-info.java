/**
 * The thread that owns the data directory. Internal.
 *
 * <p>{@code LogThread} runs the protocol's writes and reads, and {@code StorageThread} the store's housekeeping.
 * {@code DiskSpace} and {@code DirectoryMonitor} watch the free space and the directory.
 */
@NullMarked
package io.zab.runtime.log;

import org.jspecify.annotations.NullMarked;
