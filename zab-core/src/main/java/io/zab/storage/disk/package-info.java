/**
 * The two production implementations of {@link io.zab.storage.Disk}: a directory in the file system, and memory.
 *
 * <p>Internal. The interfaces {@code Disk} and {@code DiskFile} stay in {@code io.zab.storage}, because the testkit's
 * public {@code SimDisk} has them in its signature. That package in turn opens a {@code FileDisk} to inspect, back up
 * or restore at a given path, so the two packages form one layer.
 */
@NullMarked
package io.zab.storage.disk;

import org.jspecify.annotations.NullMarked;
