package io.zab.examples.docs.codecs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.NotAppliedException;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/** Upgrades one node to a release whose command has a new field, rolls it back, and then upgrades all nodes. */
final class Rollout {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private Rollout() {}

    /** Counts the commands, and returns each as it was decoded. */
    private static final class Echo<C> implements TypedStateMachine<C, C> {
        long count;

        @Override
        public C apply(C command, Transaction transaction) {
            count++;
            return command;
        }

        @Override
        public Snapshot snapshot() {
            long copy = count;
            return out -> out.writeLong(copy);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            count = in.readLong();
        }
    }

    static <A, B> void assertSafe(Codec<A> first, Codec<B> second, B withoutField, B withField) throws Exception {
        Set<Integer> upgraded = ConcurrentHashMap.newKeySet();
        var writer = new AtomicReference<Mount<B, B, Echo<B>>>();
        try (TestCluster<Mount<?, ?, ? extends Echo<?>>> cluster =
                TestCluster.start(3, (Integer id, ZabNodeBuilder builder) -> {
                    if (!upgraded.contains(id)) {
                        var orders = Mount.of(1, "orders", 1, first, new Echo<A>());
                        builder.mount(orders);
                        return orders;
                    }
                    var orders = Mount.of(1, "orders", 2, second, new Echo<B>());
                    builder.mount(orders);
                    if (id == 1) {
                        writer.set(orders);
                    }
                    return orders;
                })) {
            upgraded.add(1);
            restart(cluster, 1);
            assertThat(writer.get().propose(withoutField, WAIT).get()).isEqualTo(withoutField);
            assertThatThrownBy(writer.get().propose(withField, Duration.ofMillis(500))::join)
                    .hasCauseInstanceOf(NotAppliedException.class);
            assertAllHaveApplied(cluster, 1);

            upgraded.clear();
            restart(cluster, 1);
            assertAllHaveApplied(cluster, 1);

            upgraded.addAll(cluster.ids());
            restart(cluster, 1);
            var waiting = writer.get().propose(withField, WAIT);
            restart(cluster, 2);
            assertThat(waiting.isDone()).isFalse();
            restart(cluster, 3);
            assertThat(waiting.get()).isEqualTo(withField);
            assertAllHaveApplied(cluster, 2);
        }
    }

    private static void restart(TestCluster<?> cluster, int id) throws Exception {
        cluster.restart(id);
        cluster.node(id).awaitReady(WAIT);
    }

    private static void assertAllHaveApplied(TestCluster<Mount<?, ?, ? extends Echo<?>>> cluster, long expected) {
        for (int id : cluster.ids()) {
            long count = cluster.get(id).read(echo -> echo.count, WAIT).join();
            assertThat(count).isEqualTo(expected);
        }
    }
}
