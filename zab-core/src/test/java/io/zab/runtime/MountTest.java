package io.zab.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.zab.Codec;
import io.zab.DeadlinePassedException;
import io.zab.Mount;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.NodeClosedException;
import io.zab.NodeListener;
import io.zab.OverloadedException;
import io.zab.Role;
import io.zab.Snapshot;
import io.zab.Storage;
import io.zab.Tag;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.concurrent.Waiting;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@org.junit.jupiter.api.Tag("integration")
class MountTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final Codec<Command> CODEC = Codec.records(Command.class);

    sealed interface Command {
        @Tag(1)
        record Add(long n) implements Command {}

        @Tag(value = 2, since = 2)
        record Negate() implements Command {}
    }

    static class Sum implements TypedStateMachine<Command, Long> {
        long total;
        int restores;

        @Override
        public Long apply(Command command, Transaction transaction) {
            total = switch (command) {
                case Command.Add(long n) -> total + n;
                case Command.Negate() -> -total;
            };
            return total;
        }

        @Override
        public Snapshot snapshot() {
            long view = total;
            return out -> {
                try (out) { // Closing must end only this section.
                    out.write(new byte[100_000]);
                    out.writeLong(view);
                }
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            in.readFully(new byte[100_000]);
            total = in.readLong();
            restores++;
        }
    }

    private final RuntimeCluster cluster = new RuntimeCluster("mounts", 3);
    private final Map<Integer, Mount<Command, Long, Sum>> sums = new HashMap<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static Mount<Command, Long, Sum> sum(int version) {
        return Mount.of(1, "sum", version, CODEC, new Sum());
    }

    private void start(int id, int version) {
        sums.put(id, sum(version));
        cluster.start(
                id,
                builder ->
                        builder.mount(sums.get(id)).snapshotEvery(10, 1 << 20).segmentBytes(64 << 10));
    }

    private void startAll(int version) throws Exception {
        cluster.ids().forEach(id -> start(id, version));
        for (int id : cluster.ids()) {
            cluster.node(id).awaitMountsActive(WAIT);
        }
    }

    private long add(int id, long n) throws Exception {
        return sums.get(id).propose(new Command.Add(n), WAIT).get();
    }

    private String awaitFailure(int id) {
        cluster.await("a failure of node " + id, () -> cluster.node(id).status().failure() != null);
        return cluster.node(id).status().failure().getMessage();
    }

    @Test
    void commandsOfAllNodesReachTheStateMachineAndReadsReceiveIt() throws Exception {
        cluster.ids().forEach(id -> start(id, 1));
        assertThat(List.of(add(1, 5), add(2, 5), add(3, 5))).containsExactly(5L, 10L, 15L);
        assertThat(sums.get(1).<Long>read(sum -> sum.total).get()).isEqualTo(15);
        assertThat(cluster.journal(1).lines())
                .as("the application's own state machine")
                .isEmpty();
    }

    @Test
    void clusterWithoutSessionsCommitsALargeBatchWhileTheProposersStateMachineIsBusy() throws Exception {
        startAll(1);
        add(1, 0);
        CompletableFuture<Void> replicated = new CompletableFuture<>();
        var _ = cluster.node(1).readLocal(replicated::join);
        try {
            for (int i = 0; i < 1_000; i++) {
                var _ = sums.get(1).propose(new Command.Add(1), WAIT);
            }
            cluster.await(
                    "the whole batch on another node",
                    () -> sums.get(2).<Long>readLocal(sum -> sum.total).join() == 1_000);
        } finally {
            replicated.complete(null);
        }
    }

    @Test
    void proposalWaitsForNodesWithoutTheMountAndDoesNotStopThem() throws Exception {
        start(1, 1);
        start(2, 1);
        cluster.start(3);
        cluster.awaitAllReady();
        assertThatThrownBy(() -> sums.get(1)
                        .propose(new Command.Add(9), Duration.ofMillis(300))
                        .get())
                .cause()
                .isInstanceOf(DeadlinePassedException.class)
                .hasMessageContaining("3] have not announced");
        assertThatThrownBy(() -> cluster.node(1).awaitMountsActive(Duration.ZERO))
                .isInstanceOf(TimeoutException.class);
        CompletableFuture<Long> waiting = sums.get(1).propose(new Command.Add(1), WAIT);
        cluster.node(3)
                .propose("still serving".getBytes(StandardCharsets.UTF_8))
                .get();
        assertThat(waiting).isNotDone();

        cluster.close(3);
        start(3, 1);
        assertThat(waiting.get()).isEqualTo(1);
    }

    @Test
    void newCommandWaitsForItsVersionAndKeepsItsPlace() throws Exception {
        startAll(1);
        assertThatThrownBy(() -> sums.get(1).propose(new Command.Negate()).get())
                .hasMessageContaining("needs version 2");
        cluster.close(1);
        start(1, 2);
        assertThat(add(1, 3)).isEqualTo(3);
        CompletableFuture<Long> negated = sums.get(1).propose(new Command.Negate(), WAIT);
        CompletableFuture<Long> behind = sums.get(1).propose(new Command.Add(1), WAIT);
        for (int id : List.of(2, 3)) {
            assertThat(negated).isNotDone();
            cluster.close(id);
            start(id, 2);
            cluster.awaitReady(id);
        }
        assertThat(List.of(negated.get(), behind.get())).containsExactly(-3L, -2L);
        assertThat(sums.get(1).activeVersion()).isEqualTo(2);
    }

    @Test
    void nodeWithoutAnActiveMountStopsAndKeepsItsData() throws Exception {
        startAll(2);
        add(3, 7);
        cluster.close(3);
        cluster.start(3);
        assertThat(awaitFailure(3)).contains("mount 1 (\"sum\")", "started without it");
        cluster.close(3);
        start(3, 1);
        assertThat(awaitFailure(3)).contains("has only version 1");
        cluster.close(3);
        cluster.start(3, builder -> builder.mount(Mount.of(1, "other", 2, CODEC, new Sum())));
        assertThat(awaitFailure(3)).contains("\"other\"");
        cluster.close(3);
        start(3, 2);
        assertThat(add(3, 1)).isEqualTo(8);
        assertThat(cluster.node(3).status().quarantine()).isNull();
    }

    @Test
    void laggingFollowerRestoresAllStateMachinesFromOneSnapshot() throws Exception {
        startAll(1);
        int behind = cluster.follower();
        int leader = cluster.leader();
        cluster.close(behind);
        for (int i = 0; i < 60; i++) {
            add(leader, 1);
            cluster.node(leader)
                    .propose("x".repeat(20_000).getBytes(StandardCharsets.UTF_8))
                    .get();
        }
        sums.put(behind, sum(1));
        cluster.start(behind, builder -> builder.mount(sums.get(behind)).storage(Storage.inMemory()));
        assertThat(sums.get(behind).<Long>read(sum -> sum.total, WAIT).get()).isEqualTo(60);
        assertThat(sums.get(behind).<Integer>readLocal(sum -> sum.restores).get())
                .isPositive();
        assertThat(cluster.journal(behind).lines()).hasSize(60);
    }

    /** The snapshot hides the registration record that would have erased the downgraded node's announcement. */
    @Test
    void nodeThatCatchesUpBySnapshotForgetsEarlierAnnouncements() throws Exception {
        start(1, 1);
        cluster.start(2, builder -> builder.snapshotEvery(10, 1 << 20).segmentBytes(64 << 10));
        start(3, 1);
        awaitOnlyAnnouncementMissing(1, 2);

        cluster.network.cut(1, 2);
        cluster.network.cut(1, 3);
        cluster.close(3);
        cluster.start(3, builder -> builder.snapshotEvery(10, 1 << 20).segmentBytes(64 << 10));
        cluster.node(3).propose(new byte[1], WAIT).get();
        cluster.close(2);
        start(2, 1);
        for (int i = 0; i < 60; i++) {
            cluster.node(2).propose(new byte[20_000], WAIT).get();
        }
        cluster.network.heal();

        awaitOnlyAnnouncementMissing(1, 3);
        assertThat(cluster.node(3).status().failure()).isNull();
    }

    private void awaitOnlyAnnouncementMissing(int observer, int peer) {
        cluster.await(
                "node " + observer + " to miss only the announcement of node " + peer,
                () -> String.valueOf(catchThrowable(() -> cluster.node(observer).awaitMountsActive(Duration.ZERO)))
                        .contains("peers [" + peer + "] have not announced"));
    }

    @Test
    void errorInAMountListenerDoesNotAbortClose(@TempDir Path directory) {
        MountListener failing = new MountListener() {
            @Override
            public void onClosing() {
                throw new AssertionError("expected by the test");
            }
        };
        ZabNode node = single(directory)
                .mount(Mount.withListener(1, "sum", 1, CODEC, new Sum(), failing))
                .start();

        node.close();

        assertThat(node.status().role()).isEqualTo(Role.STOPPED);
    }

    private static ZabNodeBuilder single(Path directory) {
        return ZabNode.builder()
                .id(1)
                .peers("1=a:1")
                .dataDir(directory)
                .transport(new InMemoryNetwork().transport(1))
                .snapshotEvery(1, 1);
    }

    /** Proposes until the directory holds a snapshot above that size. The section of the sum has 100,000 bytes. */
    private static void awaitSnapshot(Path directory, int bytesMin, Callable<?> write) throws Exception {
        long until = System.nanoTime() + WAIT.toNanos();
        while (true) {
            assertThat(until - System.nanoTime())
                    .as("time left to see a snapshot above " + bytesMin + " bytes")
                    .isPositive();
            write.call();
            try (Stream<Path> files = Files.list(directory.resolve("snapshots"))) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".snap")).toList()) {
                    if (Files.size(file) > bytesMin) {
                        return;
                    }
                }
            } catch (NoSuchFileException _) {
                // The node has deleted it for a newer one.
            }
        }
    }

    @Test
    void untypedStateSurvivesTheFirstActivation(@TempDir Path directory) throws Exception {
        try (ZabNode node = single(directory).stateMachine(new Journal()).start()) {
            awaitSnapshot(directory, 0, () -> node.propose(new byte[] {'a'}).get());
        }

        Mount<Command, Long, Sum> first = sum(1);
        Journal journal = new Journal();
        long total;
        try (var _ = single(directory).stateMachine(journal).mount(first).start()) {
            awaitSnapshot(
                    directory, 100_000, () -> first.propose(new Command.Add(1)).get());
            total = first.<Long>read(sum -> sum.total).get();
        }

        Mount<Command, Long, Sum> second = sum(1);
        Journal restored = new Journal();
        try (var _ = single(directory).stateMachine(restored).mount(second).start()) {
            assertThat(second.<Long>read(sum -> sum.total).get()).isEqualTo(total);
            assertThat(restored.lines()).isNotEmpty().isEqualTo(journal.lines());
        }
    }

    @Test
    void restoreThatLeavesBytesUnreadStopsTheNode(@TempDir Path directory) throws Exception {
        Mount<Command, Long, Sum> first = sum(1);
        try (ZabNode node = single(directory).mount(first).start()) {
            awaitSnapshot(
                    directory, 100_000, () -> first.propose(new Command.Add(1)).get());
            assertThatThrownBy(() -> node.propose(new byte[1]).get()).hasMessageContaining("has no stateMachine");
        }
        Sum careless = new Sum() {
            @Override
            public void restore(DataInputStream in) {}
        };
        try (ZabNode node =
                single(directory).mount(Mount.of(1, "sum", 1, CODEC, careless)).start()) {
            assertThatThrownBy(() -> node.awaitReady(WAIT)).hasMessageContaining("left 100008 bytes");
        }
    }

    @Test
    void controlLaneWorksWhileTheNodeIsFullAndItsCallbacksAreBlocked(@TempDir Path directory) throws Exception {
        CompletableFuture<MountHost> started = new CompletableFuture<>();
        CountDownLatch release = new CountDownLatch(1);
        Mount<Command, Long, Sum> mount = Mount.withListener(1, "sum", 1, CODEC, new Sum(), new MountListener() {
            @Override
            public void onStart(MountHost host) {
                started.complete(host);
            }
        });
        NodeListener blocking = new NodeListener() {
            @Override
            public void onReady(boolean ready) {
                Waiting.uninterruptibly(
                        System.nanoTime() + WAIT.toNanos(), left -> release.await(left, TimeUnit.NANOSECONDS));
            }
        };
        try (ZabNode node = single(directory)
                .mount(mount)
                .listener(blocking)
                .outstandingMax(1, 1 << 20)
                .start()) {
            node.awaitMountsActive(WAIT);
            CompletableFuture<Long> blocked = mount.propose(new Command.Add(1));
            assertThatThrownBy(() -> mount.propose(new Command.Add(1)).get())
                    .hasCauseInstanceOf(OverloadedException.class);
            assertThat(started.get()
                            .propose(CODEC.encode(new Command.Add(2)), 1, WAIT, MountHost.Lane.CONTROL)
                            .get(30, SECONDS))
                    .isEqualTo(3L);
            assertThat(blocked).isNotDone();
            release.countDown();
        }
    }

    @Test
    void bufferedProposalsKeepTheirOrderAndFlushKeepsTheInterrupt(@TempDir Path directory) throws Exception {
        CompletableFuture<MountHost> started = new CompletableFuture<>();
        Mount<Command, Long, Sum> mount = Mount.withListener(1, "sum", 1, CODEC, new Sum(), new MountListener() {
            @Override
            public void onStart(MountHost host) {
                started.complete(host);
            }
        });
        try (ZabNode node = single(directory).mount(mount).start()) {
            node.awaitMountsActive(WAIT);
            MountHost host = started.get();
            byte[] add = CODEC.encode(new Command.Add(1));
            var first = host.propose(add, 1, WAIT, MountHost.Lane.BUFFERED);
            var second = host.propose(add, 1, WAIT, MountHost.Lane.CONTROL);
            var third = host.propose(add, 1, WAIT, MountHost.Lane.BUFFERED);

            Thread.currentThread().interrupt();
            host.flush();

            assertThat(Thread.interrupted()).isTrue();
            assertThat(List.of(first.get(), second.get(), third.get())).containsExactly(1L, 2L, 3L);
            var neverFlushed = host.propose(add, 1, WAIT, MountHost.Lane.BUFFERED);
            assertThat(neverFlushed.get(30, SECONDS)).isEqualTo(4L);
        }
    }

    @Test
    void heldProposalsThatFillTheControlLaneDoNotPreventActivation() throws Exception {
        CompletableFuture<MountHost> started = new CompletableFuture<>();
        MountListener listener = new MountListener() {
            @Override
            public void onStart(MountHost host) {
                started.complete(host);
            }
        };
        cluster.start(1, builder -> builder.mount(Mount.withListener(1, "sum", 1, CODEC, new Sum(), listener)));
        byte[] add = CODEC.encode(new Command.Add(1));
        List<CompletableFuture<Object>> held = Stream.generate(
                        () -> started.join().propose(add, 1, Duration.ofDays(1), MountHost.Lane.CONTROL))
                .limit(MountHost.CONTROL_PERMITS)
                .toList();
        start(2, 1);
        start(3, 1);
        assertThat(held.get(held.size() - 1).get(30, SECONDS)).isEqualTo((long) MountHost.CONTROL_PERMITS);
    }

    @Test
    void misuseIsReportedWithItsCause(@TempDir Path directory) {
        assertThatThrownBy(() -> Mount.of(256, "sum", 1, CODEC, new Sum())).hasMessageContaining("1 to 255");
        assertThatThrownBy(() -> Mount.of(1, "", 1, CODEC, new Sum())).hasMessageContaining("name");
        assertThatThrownBy(() -> sum(1).propose(new Command.Add(1))).hasMessageContaining("ZabNodeBuilder.mount");
        assertThatThrownBy(() -> single(directory).mount(sum(1)).mount(sum(1)).start())
                .hasMessageContaining("same id");
        Mount<Command, Long, Sum> used = sum(1);
        single(directory).mount(used).start().close();
        assertThatThrownBy(() -> single(directory).mount(used).start()).hasMessageContaining("earlier node");
        assertThatThrownBy(() -> used.propose(new Command.Add(1)).get()).hasCauseInstanceOf(NodeClosedException.class);
    }
}
