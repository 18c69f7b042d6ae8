package io.zab.zookeeper;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.StartException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the server for applications' tests, with Curator. */
@Timeout(120)
class ZkTestServerTest {
    private static CuratorFramework curator(ZkTestServer server) {
        CuratorFramework client =
                CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryNTimes(100, 100));
        client.start();
        return client;
    }

    @Test
    void servesCurator() throws Exception {
        try (ZkTestServer server = new ZkTestServer();
                CuratorFramework client = curator(server)) {
            client.create().creatingParentsIfNeeded().forPath("/a/b", new byte[] {7});

            assertThat(client.getData().forPath("/a/b")).containsExactly(7);
        }
    }

    @Test
    @Tag("integration")
    void restartKeepsThePortAndTheSessionThatHoldsALock() throws Exception {
        try (ZkTestServer server = new ZkTestServer();
                CuratorFramework client = curator(server)) {
            InterProcessMutex lock = new InterProcessMutex(client, "/lock");
            assertThat(lock.acquire(30, SECONDS)).isTrue();
            long session = client.getZookeeperClient().getZooKeeper().getSessionId();
            int port = server.getPort();

            server.restart();

            assertThat(server.getPort()).isEqualTo(port);
            assertThat(client.getChildren().forPath("/lock")).hasSize(1);
            assertThat(client.getZookeeperClient().getZooKeeper().getSessionId())
                    .isEqualTo(session);
        }
    }

    @Test
    @Tag("integration")
    void startWorksAgainOnceATakenPortIsFree() throws Exception {
        try (ZkTestServer first = new ZkTestServer();
                ZkTestServer second = new ZkTestServer(first.getPort(), false)) {
            assertThatThrownBy(second::start).isInstanceOf(StartException.class);

            first.stop();
            first.stop();
            second.start();
            second.start();

            try (CuratorFramework client = curator(second)) {
                assertThat(client.getChildren().forPath("/")).containsExactly("zookeeper");
            }
        }
    }

    @Test
    void closeDeletesTheDirectoryAndIsFinal() throws Exception {
        ZkTestServer server = new ZkTestServer(false);
        Path directory = server.getTempDirectory().toPath();
        Files.writeString(directory.resolve("file"), "text");

        server.close();
        server.close();

        assertThat(directory).doesNotExist();
        assertThatThrownBy(server::start).isInstanceOf(IllegalStateException.class);
    }
}
