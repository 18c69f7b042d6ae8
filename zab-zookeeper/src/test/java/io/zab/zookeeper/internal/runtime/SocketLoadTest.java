package io.zab.zookeeper.internal.runtime;

import static io.zab.zookeeper.internal.connection.ClientFrames.closeSession;
import static io.zab.zookeeper.internal.connection.ClientFrames.create;
import static io.zab.zookeeper.internal.connection.ClientFrames.get;
import static io.zab.zookeeper.internal.connection.ClientFrames.request;
import static io.zab.zookeeper.internal.connection.ClientFrames.set;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Storage;
import io.zab.ZabNodeBuilder;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.internal.connection.ClientFrames.Answer;
import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.OpCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests order and backpressure over real sockets, and the limits that come from the node. */
@Tag("long")
@Timeout(120)
class SocketLoadTest {
    @Test
    void tenThousandAsyncRequestsKeepTheirOrderOnANodeWithLittleCapacity() throws Exception {
        ZabNodeBuilder node = SingleNode.builder("small", Storage.inMemory()).outstandingMax(4, 1 << 20);
        try (SingleNode single = SingleNode.start(node, _ -> {});
                RealClient client = new RealClient(single.address())) {
            client.create("/a", CreateMode.PERSISTENT);
            BlockingQueue<String> replies = new LinkedBlockingQueue<>();
            List<String> expected = new ArrayList<>();

            for (int version = 1; version <= 2500; version++) {
                client.zk.getData("/a", false, (_, _, _, _, stat) -> replies.add("get" + versionOf(stat)), 0);
                client.zk.setData("/a", null, -1, (_, _, _, stat) -> replies.add("set" + versionOf(stat)), 0);
                client.zk.sync("/a", (rc, _, _) -> replies.add("sync" + rc), 0);
                client.zk.exists("/a", false, (_, _, _, stat) -> replies.add("exists" + versionOf(stat)), 0);
                expected.addAll(List.of("get" + (version - 1), "set" + version, "sync0", "exists" + version));
            }

            for (String next : expected) {
                assertThat(replies.poll(30, SECONDS)).isEqualTo(next);
            }
            assertThat(client.events).isEmpty();
            assertThat(single.server().status().outstandingRequests()).isZero();
        }
    }

    private static int versionOf(Stat stat) {
        return stat == null ? -1 : stat.getVersion();
    }

    @Test
    void clientThatReadsLateGetsEveryLargeValueAndDelaysNoOtherClient() throws Exception {
        try (SingleNode single = SingleNode.start(settings -> settings.clientBytesMax(16 << 20));
                RawClient late = RawClient.connect(single.address());
                RawClient other = RawClient.connect(single.address())) {
            late.call(create(1, "/a", 0));
            late.call(set(2, "/a", "x".repeat(1_000_000)));

            for (int i = 0; i < 100; i++) {
                late.send(get(i, "/a", false));
            }
            assertThat(other.call(create(1, "/b", 0)).error()).isZero();
            assertThat(single.server().status().clientBytes()).isLessThan(3 << 20);

            for (int i = 0; i < 100; i++) {
                Answer answer = late.read();
                assertThat(answer.xid()).isEqualTo(i);
                assertThat(answer.body().getInt(0)).isEqualTo(1_000_000);
            }
        }
    }

    @Test
    void largestRequestNeedsTheRecommendedPayloadLimit() throws Exception {
        byte[] largest = set(2, "/a", "x".repeat(0xfffff + Integer.BYTES - set(2, "/a", "").length));
        for (int limit : List.of(1 << 20, ZkServer.PAYLOAD_BYTES)) {
            ZabNodeBuilder node =
                    SingleNode.builder("payload", Storage.inMemory()).payloadBytesMax(limit);
            try (SingleNode single = SingleNode.start(node, _ -> {});
                    RawClient client = RawClient.connect(single.address())) {
                client.call(create(1, "/a", 0));

                assertThat(client.call(largest).error())
                        .isEqualTo((limit == ZkServer.PAYLOAD_BYTES ? ErrorCode.OK : ErrorCode.BAD_ARGUMENTS).code());
                assertThat(client.call(set(3, "/a", "small")).error()).isZero();
            }
        }
    }

    @Test
    void lowDiskRefusesWritesButServesSessionsAndReads(@TempDir Path directory) throws Exception {
        ZabNodeBuilder node =
                SingleNode.builder("low", Storage.directory(directory)).diskReserve(Long.MAX_VALUE / 4);
        try (SingleNode single = SingleNode.start(node, _ -> {});
                RawClient client = RawClient.connect(single.address())) {
            assertThat(client.call(create(1, "/a", 0)).error()).isEqualTo(ErrorCode.SYSTEM_ERROR.code());
            assertThat(client.call(get(2, "/", false)).error()).isZero();
            byte[] delete =
                    request(3, OpCode.DELETE, out -> out.writeString("/a").writeInt(-1));
            assertThat(client.call(delete).error()).isEqualTo(ErrorCode.NO_NODE.code());
            assertThat(client.call(closeSession(4)).error()).isZero();
        }
    }

    @Test
    void clientThatClosesItsSideLosesItsConnection() throws Exception {
        try (SingleNode single = SingleNode.start(_ -> {});
                RawClient client = RawClient.connect(single.address())) {
            client.socket.shutdownOutput();

            assertThat(client.awaitClosed()).isZero();
            assertThat(single.server().connections()).isEmpty();
            assertThat(single.server().status().sessions()).isEqualTo(1);
        }
    }

    @Test
    void requestLimitCanBeLoweredAndRaisedOnExistingData() throws Exception {
        Storage storage = Storage.inMemory();
        for (int limit : List.of(4096, 17 << 20)) {
            ZabNodeBuilder node = SingleNode.builder("limit", storage)
                    .payloadBytesAtLeast(ZkServer.builder()
                            .requestBytesMax(limit)
                            .clientBytesMax(128 << 20)
                            .build()
                            .payloadBytes());
            try (SingleNode single = SingleNode.start(
                            node, settings -> settings.requestBytesMax(limit).clientBytesMax(128 << 20));
                    RawClient client = RawClient.connect(single.address())) {
                String largest = "x".repeat(limit + Integer.BYTES - set(1, "/", "").length);

                assertThat(client.call(set(1, "/", largest)).error()).isZero();
                assertThatThrownBy(() -> client.call(set(2, "/", largest + "x")))
                        .isInstanceOf(IOException.class);
            }
        }
    }
}
