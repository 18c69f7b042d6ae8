package io.zab.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;

/** Curator clients for the tests. */
public final class Clients {
    private Clients() {}

    /** Returns a client that is connected to one local port, and sets no watch of its own. */
    public static CuratorFramework connect(int port) throws InterruptedException {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString("127.0.0.1:" + port)
                .sessionTimeoutMs(60_000)
                .connectionTimeoutMs(60_000)
                .ensembleTracker(false)
                .retryPolicy(new RetryNTimes(10, 200))
                .build();
        client.start();
        assertThat(client.blockUntilConnected(120, TimeUnit.SECONDS))
                .as("connected to port %d", port)
                .isTrue();
        return client;
    }
}
