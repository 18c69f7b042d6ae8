package io.zab.examples.docs;

import static io.zab.examples.docs.ReleaseCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.Since;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows "A constructor rejects a stored value" in docs/operate/bad-release.md. */
@Tag("integration")
class ConstructorCheckTest {
    private static final LocalDate MONDAY = LocalDate.of(2027, 3, 1);
    private static volatile LocalDate today = MONDAY;

    record UpToTen(int count) {
        UpToTen {
            require(count <= 10);
        }
    }

    record UpToTwenty(int count) {
        UpToTwenty {
            require(count <= 20);
        }
    }

    record AnyCount(int count) {}

    record ComingDay(LocalDate date) {
        ComingDay {
            require(!date.isBefore(today));
        }
    }

    record AnyDay(LocalDate date) {}

    record Visit(@Since(2) List<ComingDay> days) {}

    record AnyVisit(@Since(2) List<AnyDay> days) {}

    @Test
    void removingARaisedLimitRecoversEveryAcknowledgedOrder() throws Exception {
        try (var cluster = new ReleaseCluster(3, () -> mountOf(UpToTen.class))) {
            cluster.propose(1, new UpToTen(5)).get();
            cluster.restartAndAwait(1, () -> mountOf(UpToTwenty.class));
            cluster.restartAndAwait(2, () -> mountOf(UpToTwenty.class));
            cluster.propose(1, new UpToTwenty(15)).get();
            assertStopsIn(cluster, 3, UpToTen.class);
            cluster.restart(1, () -> mountOf(UpToTen.class)); // a rollback, which loses the quorum
            assertStopsIn(cluster, 1, UpToTen.class);

            for (int id : List.of(3, 1, 2)) {
                cluster.restart(id, () -> mountOf(AnyCount.class));
            }

            cluster.propose(3, new AnyCount(1)).get();
            assertAllHave(cluster, new AnyCount(5), new AnyCount(15), new AnyCount(1));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removingANestedCheckOfTheDateLetsTheNodeStartAgain(boolean fromSnapshot) throws Exception {
        today = MONDAY;
        try (var cluster = new ReleaseCluster(1, () -> mountOf(Visit.class))) {
            cluster.propose(1, new Visit(List.of(new ComingDay(MONDAY)))).get();
            if (fromSnapshot) {
                cluster.nodes.node(1).admin().takeSnapshot(DEADLINE).get();
            }
            today = MONDAY.plusDays(1);
            cluster.nodes.restart(1);
            assertStopsIn(cluster, 1, ComingDay.class);

            cluster.restartAndAwait(1, () -> mountOf(AnyVisit.class));

            assertAllHave(cluster, new AnyVisit(List.of(new AnyDay(MONDAY))));
        }
    }

    @Test
    void removingACheckThatJacksonRunsLetsTheNodeStartAgain() throws Exception {
        try (var cluster = new ReleaseCluster(1, () -> jsonMountOf(UpToTwenty.class))) {
            cluster.propose(1, new UpToTwenty(15)).get();
            cluster.restart(1, () -> jsonMountOf(UpToTen.class));
            assertThat(awaitFailure(cluster, 1))
                    .hasMessageContainingAll(UpToTen.class.getName(), "constructors accept", "loses nothing");

            cluster.restartAndAwait(1, () -> jsonMountOf(AnyCount.class));

            assertAllHave(cluster, new AnyCount(15));
        }
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException("out of range");
        }
    }

    private static void assertStopsIn(ReleaseCluster cluster, int id, Class<?> type) {
        assertThat(awaitFailure(cluster, id))
                .hasMessageContainingAll(
                        "the constructor of " + type.getName(), "out of range", "Move the check", "loses nothing");
    }

    private static Throwable awaitFailure(ReleaseCluster cluster, int id) {
        var node = cluster.nodes.node(id);
        cluster.nodes.await(() -> node.status().failure() != null);
        return node.status().failure();
    }

    private static void assertAllHave(ReleaseCluster cluster, Object... commands) throws Exception {
        for (int id : cluster.nodes.ids()) {
            var read = cluster.nodes.get(id).read(state -> ((Journal<?>) state).commands.toArray(), DEADLINE);
            assertThat(read.get()).containsExactly(commands);
        }
    }

    private static Mount<?, ?, ?> mountOf(Class<?> type) {
        return mountOf(Codec.records(type));
    }

    private static <C> Mount<?, ?, ?> mountOf(Codec<C> codec) {
        return Mount.of(1, "orders", 2, codec, new Journal<>(codec));
    }

    private static Mount<?, ?, ?> jsonMountOf(Class<?> type) {
        var json = new ObjectMapper();
        return mountOf(Codec.<Object>of(json::writeValueAsBytes, bytes -> json.readValue(bytes, type), _ -> 1));
    }

    /** Keeps its commands, so that a restore runs their constructors too. */
    private static final class Journal<C> implements TypedStateMachine<C, Boolean> {
        private final transient Codec<C> codec;
        private final List<C> commands = new ArrayList<>();

        Journal(Codec<C> codec) {
            this.codec = codec;
        }

        @Override
        public Boolean apply(C command, Transaction transaction) {
            return commands.add(command);
        }

        @Override
        public Snapshot snapshot() {
            List<C> copy = List.copyOf(commands);
            return out -> {
                out.writeInt(copy.size());
                for (C command : copy) {
                    codec.write(command, out);
                }
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            commands.clear();
            for (int left = in.readInt(); left > 0; left--) {
                commands.add(codec.read(in));
            }
        }
    }
}
