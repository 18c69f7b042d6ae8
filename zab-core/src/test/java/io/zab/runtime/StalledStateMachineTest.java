package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Applied;
import io.zab.DeadlinePassedException;
import io.zab.OutcomeUnknownException;
import io.zab.OverloadedException;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.ZabNode;
import java.io.DataInputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class StalledStateMachineTest {
    private static final Duration WAIT = Duration.ofSeconds(30);

    private static final class Blockable implements StateMachine {
        final Semaphore lock = new Semaphore(1);

        @Override
        public byte[] apply(Transaction transaction) {
            lock.acquireUninterruptibly();
            lock.release();
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    private final RuntimeCluster cluster = new RuntimeCluster("stalled", 3);
    private final Map<Integer, Blockable> machines = Map.of(1, new Blockable(), 2, new Blockable(), 3, new Blockable());

    @BeforeEach
    void start() {
        machines.forEach((id, machine) -> cluster.start(id, builder -> builder.stateMachine(machine)));
        cluster.awaitAllReady();
    }

    @AfterEach
    void close() {
        machines.values().forEach(machine -> machine.lock.release());
        cluster.close();
    }

    @Test
    void stalledLeaderIsNotReadyAndTransfersToTheHealthyFollower() throws Exception {
        int leader = cluster.leader();
        int healthy = cluster.followers().get(0); // The other one has the higher id, which wins ties.
        machines.forEach((id, machine) -> {
            if (id != healthy) {
                machine.lock.acquireUninterruptibly();
            }
        });
        for (int i = 0; i < 20; i++) { // More than the leader's apply window.
            cluster.node(healthy).propose(new byte[1 << 20], WAIT).get();
        }
        assertThat(cluster.leader()).isEqualTo(healthy);
        assertThat(cluster.node(leader).status().notReadyReason()).contains("state machine stalled");

        machines.get(leader).lock.release();
        cluster.node(leader).awaitReady(WAIT);
    }

    @Test
    void proposalThatCannotMeetItsDeadlineIsRejectedAsNotApplied() throws Exception {
        int id = cluster.follower();
        ZabNode node = cluster.node(id);
        machines.get(id).lock.acquire();
        Callable<Throwable> propose = () -> node.propose(new byte[1], Duration.ofMillis(100))
                .handle((_, failure) -> failure)
                .get();
        CompletableFuture<Applied> slow = node.propose(new byte[1], WAIT);
        cluster.await("a blocked apply", machines.get(id).lock::hasQueuedThreads);
        assertThat(propose.call()).isInstanceOfAny(OutcomeUnknownException.class, DeadlinePassedException.class);
        machines.get(id).lock.release(); // The first transaction has now taken over 100 ms.
        slow.get();

        machines.get(id).lock.acquire();
        long until = System.nanoTime() + WAIT.toNanos();
        Throwable failure = propose.call();
        while (!(failure instanceof OverloadedException) && until - System.nanoTime() > 0) {
            failure = propose.call();
        }
        assertThat(failure)
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("would miss its deadline of 100 ms");
    }
}
