package io.zab.zookeeper.internal.runtime;

import io.zab.Snapshot;
import io.zab.concurrent.RelayedLogger;
import io.zab.zookeeper.internal.state.State;
import io.zab.zookeeper.internal.tree.Change;
import io.zab.zookeeper.internal.tree.Tree;
import io.zab.zookeeper.internal.tree.TreeIndex;
import io.zab.zookeeper.internal.tree.ZNode;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * The snapshots that are being written. Each keeps the nodes alive that have since been replaced or deleted. If the heap
 * cannot hold those beside the tree, the apply thread waits for the snapshot.
 */
final class OpenSnapshots {
    private static final Logger LOG = RelayedLogger.of(OpenSnapshots.class);
    private static final long WAIT_SECONDS = 30;

    private static final class Writing {
        final CountDownLatch done = new CountDownLatch(1);
        final long zxid;
        /** Only the apply thread uses it. */
        long retainedBytes;

        Writing(long zxid) {
            this.zxid = zxid;
        }
    }

    private final List<Writing> open = new CopyOnWriteArrayList<>();
    private volatile long bytesMax = Long.MAX_VALUE;

    /** Leaves most of the heap above the tree's limit to the connections and the node's buffers. */
    void fit(long heapBytes, long treeBytesMax) {
        bytesMax = Math.max(heapBytes / 3 * 2, treeBytesMax + (heapBytes - treeBytesMax) / 6);
    }

    Snapshot of(State state) {
        return out -> {
            Writing writing = new Writing(state.zxid());
            open.add(writing);
            try {
                state.writeTo(out);
            } finally {
                open.remove(writing);
                writing.done.countDown();
            }
        };
    }

    void onApplied(Tree before, List<Change> changes) {
        if (open.isEmpty()) {
            return;
        }
        for (Change change : changes) {
            ZNode old = change.type() == Change.Type.CHILDREN_CHANGED ? null : before.find(change.path());
            for (Writing writing : open) {
                if (old != null && old.mzxid() <= writing.zxid) {
                    writing.retainedBytes += TreeIndex.charge(change.path(), old);
                }
            }
        }
        awaitCapacity(before);
    }

    /** A restore replaces every node, probably by a tree of a similar size. */
    void beforeRestore(Tree before) {
        open.forEach(writing -> writing.retainedBytes += before.index().bytes());
        awaitCapacity(before);
    }

    private void awaitCapacity(Tree tree) {
        // A tree that is already above this node's limit must not make every snapshot a pause.
        long capacity = Math.max(bytesMax - tree.index().bytes(), bytesMax / 64);
        for (Writing oldest : open) {
            if (open.stream().mapToLong(writing -> writing.retainedBytes).sum() <= capacity) {
                return;
            }
            LOG.warn(
                    "ZooKeeper writes wait for a snapshot, because the nodes that they replace fill the heap. Increase the heap (-Xmx)");
            try {
                if (!oldest.done.await(WAIT_SECONDS, TimeUnit.SECONDS)) {
                    // A stuck snapshot must not stop the node.
                    open.remove(oldest);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
