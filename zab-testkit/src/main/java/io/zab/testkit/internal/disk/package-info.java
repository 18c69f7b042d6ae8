/**
 * Internal: a simulated disk that models process crashes, power losses, failed syncs and corruption. Not intended for
 * applications.
 *
 * <p>{@link io.zab.testkit.internal.disk.SimDisk} implements {@link io.zab.storage.Disk}, so the production log and recovery
 * code run on it. Writes go to a cache and reach the media on {@code sync}. Creates, renames and deletes become durable
 * on {@code syncDirectory}. The classes are not thread-safe.
 */
@NullMarked
package io.zab.testkit.internal.disk;

import org.jspecify.annotations.NullMarked;
