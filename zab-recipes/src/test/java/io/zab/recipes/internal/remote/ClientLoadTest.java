package io.zab.recipes.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.MountHost;
import io.zab.NodeClosedException;
import io.zab.OverloadedException;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedClient;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.node.gateway.Rights;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Many requests and slow readers take a bounded part of a server. Node 3 has a heap of 8 MiB. */
class ClientLoadTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final ScriptedCluster cluster = new ScriptedCluster();

    ClientLoadTest() {
        cluster.tokens.put("shop", new Rights("shop", List.of("shop"), List.of(), 100));
        cluster.node(3).heapBytes = 8 << 20;
        cluster.node(3).gateway();
        cluster.node(3).heapBytes = Long.MAX_VALUE; // The recipes' budget stays as it is.
    }

    private List<CompletableFuture<Long>> writeToStalledServer(int clients, int writesEach, int bytes) {
        var writers = IntStream.range(0, clients)
                .mapToObj(_ -> cluster.connect(3, "shop"))
                .toList();
        cluster.advance(Duration.ofMillis(600));
        cluster.node(3).stalled = true;
        List<CompletableFuture<Long>> writes = new ArrayList<>();
        for (int i = 0; i < writesEach; i++) {
            writers.forEach(writer -> writes.add(writer.zab.config().put("shop:k", new byte[bytes])));
        }
        cluster.run();
        return writes;
    }

    @Test
    void writersOfOneTokenSlowDownBeforeTheyAreRejected() {
        var writes = writeToStalledServer(6, 50, 20_000);
        cluster.node(3).stalled = false;
        cluster.run();
        assertThat(writes).allSatisfy(write -> assertThat(write).isCompleted());
    }

    @Test
    void writesBeyondATokensMemoryAreRejectedAndANeighboursPass() {
        ScriptedClient neighbour = cluster.connect(3, "any");
        var writes = writeToStalledServer(9, 1, 250_000);
        var other = neighbour.zab.config().put("k", new byte[100_000]);
        cluster.run();
        cluster.node(3).stalled = false;
        assertThat(cluster.await(other)).isPositive();
        assertThat(writes)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .hasSize(2)
                .allSatisfy(write -> assertThat(
                                write.handle((_, failure) -> failure).join())
                        .isInstanceOf(OverloadedException.class));
        assertThat(cluster.await(cluster.connect(3, "shop").zab.config().put("shop:k", new byte[250_000])))
                .isPositive();
    }

    @Test
    @Timeout(60)
    void closeEndsAWriteThatWaitsForRoom() throws Exception {
        RemoteHost host = new RemoteHost(
                cluster.node(1),
                _ -> new Pipe("silent"),
                new ClientSettings(() -> "any", new UUID(0, 0), 0, HOUR, HOUR, true, ""));
        host.start();
        byte[] record = new byte[(1 << 20) - 1];
        for (int i = 0; i < 64; i++) {
            assertThat(host.proposeWithoutDeadline(record, MountHost.Lane.DIRECT_WAITING))
                    .isNotDone();
        }
        var write = new FutureTask<>(() -> host.engine().counter("c").addAndGet(1));
        Thread caller = new Thread(write);
        caller.start();
        while (!write.isDone() && caller.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        assertThat(write).isNotDone();
        host.close();
        assertThatThrownBy(() -> cluster.await(write.get())).hasCauseInstanceOf(NodeClosedException.class);
    }

    @Test
    void smallMessagesDoNotPileUpAheadOfASlowReadersRenewal() {
        ScriptedClient client = cluster.connect(2, "any");
        WorkQueue<byte[]> queue = client.zab.queue("q", Codec.bytes(), QueueOptions.defaults());
        var takes =
                IntStream.range(0, 200).mapToObj(_ -> queue.take(HOUR, HOUR)).toList();
        cluster.run();
        client.wire.down().held = true;
        WorkQueue<byte[]> producer = cluster.zab(1).queue("q", Codec.bytes(), QueueOptions.defaults());
        takes.forEach(_ -> cluster.await(producer.offer(new byte[4000])));
        assertThat(client.wire.down().queuedBytes()).isLessThan(300_000);
        takes.forEach(
                take -> assertThat(cluster.await(take).orElseThrow().value()).hasSize(4000));
    }

    @Test
    @Tag("long")
    void tenThousandLocksQueuesAndSettingsSurviveAMove() {
        ScriptedClient client = cluster.connect(2, "any");
        List<CompletableFuture<Hold>> holds = new ArrayList<>();
        List<CompletableFuture<?>> takes = new ArrayList<>();
        List<Long> seen = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            holds.add(client.zab.lock("lock" + i).acquire());
            takes.add(client.zab
                    .queue("queue" + i, Codec.longs(), QueueOptions.inherited())
                    .take(HOUR, HOUR));
            client.zab.config().setting(i + "key", Codec.longs(), 1L).onChange(seen::add);
        }
        cluster.run();
        client.server = cluster.node(1)::gateway;
        client.wire.reset();
        cluster.await(client.zab.config().put("9999key", new byte[Long.BYTES]));
        cluster.await(client.zab
                .queue("queue9999", Codec.longs(), QueueOptions.inherited())
                .offer(1L));
        cluster.advance(ScriptedCluster.LEASE.multipliedBy(2));

        assertThat(holds).allMatch(hold -> cluster.await(hold).isValid());
        assertThat(takes).filteredOn(CompletableFuture::isDone).hasSize(1);
        assertThat(seen).hasSize(10_001).endsWith(0L);
    }
}
