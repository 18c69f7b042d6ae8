package io.zab.zookeeper.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.zab.Backups;
import io.zab.Storage;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.internal.tree.ZNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ZkRestoreTest {
    /** Ahead of the clock, so that the restore does not wait. */
    private static final long EPOCH_ABOVE = 1L << 27;

    @TempDir
    Path root;

    private SingleNode start(String name) throws Exception {
        return SingleNode.start(SingleNode.builder(name, Storage.directory(root.resolve(name))), _ -> {});
    }

    /** Takes a lock, and stops the node while the session is open. */
    private ZooKeeper lockAndStop(String name) throws Exception {
        try (SingleNode node = start(name)) {
            RealClient client = new RealClient(node.address());
            client.create("/lock", CreateMode.EPHEMERAL);
            client.zk.getTestable().injectSessionExpiration();
            return client.zk;
        }
    }

    private static List<String> resume(ZooKeeper old, SingleNode node) throws Exception {
        try (ZooKeeper client = new ZooKeeper(
                SingleNode.HOST + ":" + node.address().getPort(),
                RawClient.SESSION_MILLIS,
                _ -> {},
                old.getSessionId(),
                old.getSessionPasswd())) {
            return client.getEphemerals();
        }
    }

    @Test
    void restoreOfASalvageEndsItsSessionsAndARestartKeepsLaterOnes() throws Exception {
        ZooKeeper before = lockAndStop("old");
        Path file = root.resolve("backup");
        Backups.salvage(
                root.resolve("old"), null, List.of(ZkServer.builder().build().mount()), file);
        Backups.restore(file, root.resolve("new"), "new", 1, Backups.verify(file), EPOCH_ABOVE);

        ZooKeeper after = lockAndStop("new");

        try (SingleNode node = start("new")) {
            assertThatThrownBy(() -> resume(before, node)).isInstanceOf(KeeperException.SessionExpiredException.class);
            assertThat(resume(after, node)).containsExactly("/lock");
        }
    }

    @Test
    void oldTreeIsUnreachableWhileASnapshotIsRead() throws Exception {
        try (SingleNode node = SingleNode.start(_ -> {})) {
            try (RealClient client = new RealClient(node.address())) {
                client.create("/large", CreateMode.PERSISTENT);
            }
            Field field = ZkServer.class.getDeclaredField("server");
            field.setAccessible(true);
            ZkMount mount = (ZkMount) field.get(node.server());
            WeakReference<ZNode> old = new WeakReference<>(mount.state().tree().find("/large"));
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            mount.snapshot().writeTo(new DataOutputStream(snapshot));
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(snapshot.toByteArray()) {
                @Override
                public synchronized int read(byte[] bytes, int offset, int length) {
                    System.gc();
                    assertThat(old.get()).isNull();
                    return super.read(bytes, offset, length);
                }
            });

            // A read runs on the apply thread, as a restore does.
            assertThat(node.node()
                            .read(() -> catchThrowable(() -> mount.restore(in)))
                            .join())
                    .isNull();

            assertThat(mount.state().tree().find("/large")).isNotNull();
        }
    }
}
