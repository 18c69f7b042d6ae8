package io.zab.zookeeper.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.zookeeper.internal.auth.Acl;
import io.zab.zookeeper.internal.state.State;
import io.zab.zookeeper.internal.tree.Change;
import io.zab.zookeeper.internal.tree.Tree;
import io.zab.zookeeper.internal.tree.ZNode;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class OpenSnapshotsTest {
    private static final List<Change> OVERWRITE = List.of(new Change(Change.Type.DATA_CHANGED, "/a", Acl.OPEN));

    private final OpenSnapshots snapshots = new OpenSnapshots();
    private boolean waited;

    private static Tree tree(int bytes, long mzxid) {
        return Tree.INITIAL.put(
                "/a", ZNode.of(new byte[bytes], Acl.OPEN, ZNode.PERSISTENT, 0, 0, mzxid, 0, 0, 0, 0, 0));
    }

    /** Runs the action while a snapshot at zxid 0 is written, and returns once both have ended. */
    private boolean waitsForSnapshot(Runnable action) throws Exception {
        snapshots.fit(100_000, 70_000);
        Thread applier = new Thread(action);
        snapshots.of(State.INITIAL).writeTo(new DataOutputStream(new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                if (applier.getState() == Thread.State.NEW) {
                    applier.start();
                    while (applier.isAlive() && applier.getState() != Thread.State.TIMED_WAITING) {
                        Thread.onSpinWait();
                    }
                    waited = applier.isAlive();
                }
            }
        }));
        applier.join();
        return waited;
    }

    @Test
    void writeWaitsOnlyIfTheNodesThatASnapshotKeepsFillTheHeap() throws Exception {
        assertThat(waitsForSnapshot(() -> snapshots.onApplied(tree(60_000, 0), OVERWRITE)))
                .isTrue();
        assertThat(waitsForSnapshot(() -> snapshots.onApplied(tree(60_000, 1), OVERWRITE)))
                .isFalse();
        assertThat(waitsForSnapshot(() -> snapshots.onApplied(tree(30_000, 0), OVERWRITE)))
                .isFalse();
    }

    @Test
    void restoreWaitsOnlyIfTheHeapCannotHoldTwoTrees() throws Exception {
        assertThat(waitsForSnapshot(() -> snapshots.beforeRestore(tree(60_000, 0))))
                .isTrue();
        assertThat(waitsForSnapshot(() -> snapshots.beforeRestore(tree(30_000, 0))))
                .isFalse();
    }
}
