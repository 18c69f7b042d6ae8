package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.NodeStatus;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.Zxid;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Tests what a node reports before its threads have run and after they have ended. */
@Timeout(120)
class StartStatusTest {
    @Test
    void firstStatusListsEveryPeerAsNotConnected() {
        try (RuntimeCluster cluster = new RuntimeCluster("first", 3)) {
            NodeStatus status = firstStatus(cluster, 2);

            assertThat(status.peers()).extracting(peer -> peer.id().value()).containsExactly(1, 3);
            assertThat(status.peers()).noneMatch(NodeStatus.Peer::connected);
            assertThat(status.role()).isEqualTo(Role.LOOKING);
            assertThat(status.ready()).isFalse();
            assertThat(status.bootstrapped()).isFalse();
            assertThat(status.notReadyReason()).contains("just started");
        }
    }

    @Test
    void closedNodeHasNoConnectionsAndRestartsWithItsLog() throws Exception {
        try (RuntimeCluster cluster = RuntimeCluster.ready("closed")) {
            ZabNode node = cluster.node(1);
            Zxid written = node.propose(bytes("x")).get(60, TimeUnit.SECONDS).zxid();
            node.close();

            NodeStatus closed = node.status();
            assertThat(closed.peers()).hasSize(2).noneMatch(peer -> peer.connected() || peer.lastContact() != null);
            assertThat(closed.role()).isEqualTo(Role.STOPPED);
            assertThat(closed.ready()).isFalse();
            assertThat(closed.leader()).isNull();
            assertThat(closed.outstandingRequests()).isZero();
            assertThat(closed.outstandingBytes()).isZero();
            assertThat(closed.appliedZxid()).isGreaterThanOrEqualTo(written);

            NodeStatus restarted = firstStatus(cluster, 1);
            assertThat(restarted.peers()).hasSize(2);
            assertThat(restarted.bootstrapped()).isTrue();
            assertThat(restarted.lastZxid()).isEqualTo(restarted.durableZxid());
            assertThat(restarted.appliedZxid()).isEqualTo(Zxid.NONE);
        }
    }

    @Test
    void warnsAboutTwoVotersOnly() {
        List<String> lines = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getLevel() + " " + event.getFormattedMessage());
            }
        };
        Logger logger = (Logger) LoggerFactory.getLogger("io.zab.ZabNode");
        appender.start();
        logger.addAppender(appender);
        try {
            for (int size = 1; size <= 3; size++) {
                List<PeerAddress> peers = IntStream.rangeClosed(1, size)
                        .mapToObj(id -> new PeerAddress(PeerId.of(id), "memory-" + id, 1))
                        .toList();
                try (RuntimeCluster cluster = new RuntimeCluster("voters-" + size, 1)) {
                    ZabNode node =
                            cluster.start(1, builder -> builder.peers(peers).fixedVoters());
                    assertThat(node.status().peers()).hasSize(size - 1);
                }
            }
        } finally {
            logger.detachAppender(appender);
        }
        assertThat(lines)
                .filteredOn(line -> line.contains("[voters-") && line.contains("tolerates no failure"))
                .singleElement()
                .asString()
                .startsWith("WARN [voters-2/1]");
    }

    /** A mount is started before the node's threads, so it sees the earliest status that start() can return with. */
    private static NodeStatus firstStatus(RuntimeCluster cluster, int id) {
        CompletableFuture<NodeStatus> first = new CompletableFuture<>();
        MountListener listener = new MountListener() {
            @Override
            public void onStart(MountHost host) {
                first.complete(host.node().status());
            }
        };
        Codec<MountTest.Command> codec = Codec.records(MountTest.Command.class);
        cluster.start(
                id, builder -> builder.mount(Mount.withListener(1, "sum", 1, codec, new MountTest.Sum(), listener)));
        return first.join();
    }
}
