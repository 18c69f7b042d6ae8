package io.zab;

import io.zab.storage.Disk;
import io.zab.storage.disk.FileDisk;
import io.zab.storage.disk.InMemoryDisk;
import io.zab.storage.disk.ScratchDisk;
import java.nio.file.Path;

/**
 * The place where a node keeps its log and snapshots.
 *
 * <p>A storage always belongs to the same node, and only one running instance may use it at a time. This class is
 * thread-safe.
 *
 * <p>Never delete the file {@code LOCK} in a data directory, and do not read it from the node's own process. Either
 * action can release the lock until the node takes it again, about a second later.
 *
 * <p>If you delete the file, a second node can open the directory during that second.
 *
 * <p>If the node's process reads the file, a POSIX system releases the lock. A second node still refuses to start,
 * because the file names a running process. This check fails if the second node cannot see that process, for example
 * from another container.
 *
 * <p>If a second node does open the directory, the first one stops with {@code STORAGE_FAILED}.
 *
 * <p>If the process runs out of file descriptors, the node warns and keeps appending to the current segment. Steps that
 * cannot be postponed, such as installing a snapshot, wait up to 30 seconds for a descriptor before the node stops.
 *
 * <p>A copy of a data directory lacks the writes that its node has acknowledged since, although the cluster relies on
 * the node to have them. zab detects that a node was started on such a copy only if another running node remembers the
 * directory's newer state, and connects to it before it starts serving. The node with the copy then stops with
 * {@code ROLLED_BACK}, and quarantines the directory at its next start. Otherwise, as after a restart of all nodes, the
 * rollback goes undetected, and acknowledged writes can be lost.
 *
 * <p>If a node and a clone of it run at the same time, the nodes that are connected to one reject the other. During a
 * partition, however, each side may accept one of the two, and one side's acknowledged writes are then lost.
 */
public final class Storage {
    private final Disk disk;

    private Storage(Disk disk) {
        this.disk = disk;
    }

    /**
     * Returns storage in a dedicated directory on a local disk.
     *
     * <p>When the node starts, it creates any missing parent directories and the directory itself, readable only by its
     * owner. This method does not access the disk; {@link ZabNodeBuilder#start()} reports any problem.
     *
     * @param directory the data directory
     */
    public static Storage directory(Path directory) {
        return new Storage(new FileDisk(directory));
    }

    /**
     * Returns new in-memory storage for tests.
     *
     * <p>The data lives as long as the returned object, so a node can be closed and started again on the same storage.
     * It is lost when the process ends.
     */
    public static Storage inMemory() {
        return new Storage(new InMemoryDisk());
    }

    /** Not public, because a voter on it would lose acknowledged writes. */
    static Storage scratch(Path directory) {
        return new Storage(new ScratchDisk(directory));
    }

    Disk disk() {
        return disk;
    }
}
