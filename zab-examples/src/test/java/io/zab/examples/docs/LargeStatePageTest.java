package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.TypedStateMachine;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.cluster.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples of "A large state" in docs/reference/state-machines.md. */
@Tag("integration")
class LargeStatePageTest {
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private final Map<String, String> booked = new TreeMap<>();
    private volatile Supplier<Mount<?, Integer, ?>> release = Seats::newMount;

    @Test
    void serviceMovesToTheImmutableMapAndBackNodeByNode() throws Exception {
        try (var cluster = TestCluster.start(3, this::mount)) {
            rollOut(cluster, ManySeats::newMount);
            cluster.assertStateSurvivesRestore();
            assertThat(cluster.get(1).read(state -> ((ManySeats) state).seats()).get())
                    .containsOnlyKeys(booked.keySet());
            rollOut(cluster, Seats::newMount);
        }
    }

    @Test
    void laterReleaseAddsAFieldNodeByNode() throws Exception {
        release = ManySeats::newMount;
        try (var cluster = TestCluster.start(3, this::mount)) {
            rollOut(cluster, MealSeats::newMount);
            propose(cluster.get(1), new MealSeats.Book("5C", "ada", "fish"));
            restartFromSnapshot(cluster, 2);

            assertThat(cluster.get(2).read(state -> ((MealSeats) state).seats()).get())
                    .hasSize(booked.size() + 1)
                    .containsEntry("5C", new MealSeats.Seat("5C", "ada", "fish"));
            cluster.assertReplicasAgree();
            cluster.assertStateSurvivesRestore();
        }
    }

    @Test
    void snapshotWithAddedFieldsKeepsItsLayoutUntilTheSwitch() throws Exception {
        release = () -> Mount.of(1, "seats", 3, Codec.records(SwitchingSeats.Command.class), new SwitchingSeats());
        var seat = new SwitchingSeats.Seat("5C", "ada", "fish");
        var old = new SwitchingSeats.State(Map.of("5C", seat));
        try (var cluster = TestCluster.start(3, this::mount)) {
            propose(cluster.get(1), seat);
            restartFromSnapshot(cluster, 2);
            assertThat(snapshotOf(cluster.get(2)))
                    .isEqualTo(Codec.records(SwitchingSeats.State.class).encode(old));

            propose(cluster.get(1), new SwitchingSeats.SwitchLayout());
            restartFromSnapshot(cluster, 2);
            assertThat(snapshotOf(cluster.get(2))).startsWith(255);
            assertThat(cluster.get(2)
                            .read(state -> ((SwitchingSeats) state).seats)
                            .get())
                    .isEqualTo(old.seats());
            cluster.assertStateSurvivesRestore();
        }
    }

    private Mount<?, Integer, ?> mount(ZabNodeBuilder builder) {
        Mount<?, Integer, ?> mount = release.get();
        builder.mount(mount);
        return mount;
    }

    /** Each node restores the other release's snapshot, and the first release's codec can read every snapshot. */
    private void rollOut(TestCluster<Mount<?, Integer, ?>> cluster, Supplier<Mount<?, Integer, ?>> next)
            throws Exception {
        release = next;
        for (int id : cluster.ids()) {
            // A sorted map and the codec put these two in different orders.
            book(cluster.get(1), "10-é" + booked.size());
            book(cluster.get(3), "9-" + booked.size());
            restartFromSnapshot(cluster, id);

            assertThat(cluster.node(id).admin().compareReplicas(DEADLINE).get().differences())
                    .isEmpty();
            for (int each : cluster.ids()) {
                assertThat(Codec.records(Seats.State.class)
                                .decode(snapshotOf(cluster.get(each)))
                                .guests())
                        .isEqualTo(booked);
            }
        }
    }

    private void book(Mount<?, Integer, ?> mount, String seat) throws Exception {
        String guest = "guest of " + seat;
        Map<Class<?>, Object> commands = Map.of(
                Seats.class, new Seats.Book(seat, guest),
                ManySeats.class, new ManySeats.Book(seat, guest),
                MealSeats.class, new MealSeats.Book(seat, guest, ""));
        propose(mount, mount.read(state -> commands.get(state.getClass())).get());
        booked.put(seat, guest);
    }

    @SuppressWarnings("unchecked")
    private static void propose(Mount<?, Integer, ?> mount, Object command) throws Exception {
        ((Mount<Object, Integer, ?>) mount).propose(command, DEADLINE).get();
    }

    private static void restartFromSnapshot(TestCluster<?> cluster, int id) throws Exception {
        cluster.awaitConverged();
        cluster.node(id).admin().takeSnapshot(DEADLINE).get();
        cluster.restart(id);
        cluster.node(id).awaitReady(DEADLINE);
    }

    private static byte[] snapshotOf(Mount<?, Integer, ?> mount) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        mount.read(TypedStateMachine::snapshot).get().writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }
}
