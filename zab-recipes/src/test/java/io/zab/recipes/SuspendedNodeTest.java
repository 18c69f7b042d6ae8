package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.StateMachine;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watcher;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The recipes of a node whose state a majority contradicts. */
@Timeout(120)
@Tag("integration")
class SuspendedNodeTest {
    private static final Duration WAIT = Duration.ofSeconds(25);

    /** Diverges on the node that proposes. */
    private static final class Biased implements StateMachine {
        private final int self;
        private boolean proposed;

        Biased(int self) {
            this.self = self;
        }

        @Override
        public byte[] apply(Transaction transaction) {
            proposed = transaction.proposer().value() == self;
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            boolean view = proposed;
            return out -> out.writeBoolean(view);
        }

        @Override
        public StateDigest replicaDigest() {
            return StateDigest.of(1, snapshot());
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            proposed = in.readBoolean();
        }
    }

    private final TestCluster<Coordination> cluster = TestCluster.start(3, (id, builder) -> {
        Coordination recipes = Coordination.create();
        builder.dynamicMembership()
                .timeouts(Timeouts.defaults())
                .stateMachine(new Biased(id))
                .mount(recipes.mount());
        return recipes;
    });
    private final int good = cluster.awaitLeader();
    private int bad = cluster.others(good).get(0);

    @AfterEach
    void close() {
        cluster.close();
    }

    private void suspend() throws Exception {
        cluster.node(bad).propose(new byte[1], WAIT).get();
        cluster.node(bad).admin().compareReplicas(WAIT).get();
        cluster.await(() -> cluster.node(bad).admin().suspendedReason() != null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void lockOfASuspendedNodeMoves(boolean observer) throws Exception {
        if (observer) {
            bad = cluster.addObserver();
            cluster.awaitReady(bad);
        }
        Hold hold = cluster.get(bad).lock("a").acquire().get();
        suspend();

        assertThat(cluster.get(good).lock("a").tryAcquire(WAIT).get()).isPresent();
        assertThat(hold.isValid()).isFalse();
    }

    @Test
    void suspendedNodeGrantsNoLock() throws Exception {
        Hold hold = cluster.get(good).lock("a").acquire().get();
        var waiting = cluster.get(bad).lock("a").acquire();
        cluster.get(bad).lock("b").acquire().get();
        suspend();
        hold.release().get();

        assertThatThrownBy(waiting::get).hasMessageContaining("out of service");
    }

    @Test
    void suspendedNodeOpensNoLatchAndRefusesLocalReads() throws Exception {
        var waiting = cluster.get(bad).latch("a", 1).await(WAIT);
        suspend();
        cluster.get(good).latch("a", 1).countDown("one").get();

        assertThatThrownBy(waiting::get).hasMessageContaining("out of service");
        assertThatThrownBy(cluster.get(bad).config().getLocal("key")::get).hasMessageContaining("out of service");
    }

    @Test
    void watchersPauseAndResumeWithTheRepairedState() throws Exception {
        List<String> events = new CopyOnWriteArrayList<>();
        cluster.get(bad).election("a").watch(leader -> events.add("leader " + leader.isPresent()));
        for (String prefix : List.of("changed", "idle")) {
            cluster.get(bad).config().watch(prefix, new Watcher() {
                @Override
                public void onReset(List<Entry> entries) {
                    events.add("reset " + entries.size());
                }

                @Override
                public void onChanges(List<Change> changes) {
                    events.add("change");
                }
            });
        }
        cluster.await(() -> events.size() == 3);
        events.clear();
        suspend();
        cluster.get(good).config().put("changed", new byte[1]).get();
        cluster.get(good).election("a").campaign().get();
        cluster.node(bad).admin().compareReplicas(WAIT).get();
        assertThat(events).isEmpty();

        cluster.node(good).admin().repair(PeerId.of(bad), PeerId.of(good), WAIT).get();

        cluster.await(() -> events.size() >= 3);
        assertThat(events).containsExactlyInAnyOrder("leader true", "reset 0", "reset 1");
        assertThat(cluster.get(bad).lock("b").tryAcquire(WAIT).get()).isPresent();
    }

    @Test
    void settingKeepsItsValueUntilTheRepair() throws Exception {
        var setting = cluster.get(bad).config().setting("key", Codec.strings(), "old");
        assertThat(setting.get()).isEqualTo("old");
        suspend();
        cluster.get(good).config().put("key", Codec.strings().encode("new")).get();
        cluster.node(bad).admin().compareReplicas(WAIT).get();
        assertThat(setting.get()).isEqualTo("old");

        cluster.node(bad).admin().repair(PeerId.of(bad), PeerId.of(good), WAIT).get();
        assertThat(setting.get()).isEqualTo("new");
    }

    @Test
    void settingThatHasNoValueYetFailsInsteadOfGivingItsDefault() throws Exception {
        cluster.get(good).config().put("key", Codec.strings().encode("stored")).get();
        suspend();

        var setting = cluster.get(bad).config().setting("key", Codec.strings(), "default");

        assertThatThrownBy(setting::get).isInstanceOf(NotAppliedException.class);
    }
}
