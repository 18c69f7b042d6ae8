package io.zab.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the shutdown time limits without measuring time: a part that hangs must not delay the next one. */
@Timeout(60)
class ClosingTest {
    private static final Duration SOON = Duration.ofMillis(20);
    private static final Duration ENOUGH = Duration.ofSeconds(60);

    private final List<String> closed = new CopyOnWriteArrayList<>();
    private final CountDownLatch hangs = new CountDownLatch(1);

    @AfterEach
    void end() {
        hangs.countDown();
    }

    private void hang() {
        try {
            hangs.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** The limit leaves some of the two seconds for the JVM to exit. */
    @Test
    void nodeTimeLimitsAddUpToLessThanTwoSeconds() {
        Closing closing = new Closing();
        NodeRuntime.addServer(closing, () -> {});
        NodeRuntime.addNetwork(closing, () -> {});
        NodeRuntime.addNode(closing, () -> {});

        assertThat(closing.atMost()).isLessThanOrEqualTo(Duration.ofMillis(1_800));
    }

    @Test
    void closesNodeBeforeHttpServerAndNetwork() {
        Closing closing = new Closing();
        NodeRuntime.addServer(closing, () -> closed.add("HTTP"));
        NodeRuntime.addNetwork(closing, () -> closed.add("network"));
        NodeRuntime.addNode(closing, () -> closed.add("node"));

        closing.close();
        closing.close();

        assertThat(closed).containsExactly("node", "HTTP", "network");
    }

    @Test
    void closesRemainingPartsAfterOneHangsOrThrows() {
        Closing closing = new Closing();
        closing.last("what hangs", SOON, this::hang);
        closing.last("what throws", ENOUGH, () -> {
            throw new IllegalStateException("thrown by a test");
        });
        closing.last("the rest", ENOUGH, () -> closed.add("the rest"));

        closing.close();

        assertThat(closed).containsExactly("the rest");
    }

    @Test
    void closesRemainingPartsWhenStateMachineHangs() throws Exception {
        CountDownLatch applying = new CountDownLatch(1);
        StateMachine stuck = new StateMachine() {
            @Override
            public byte[] apply(Transaction transaction) {
                applying.countDown();
                hang();
                return new byte[0];
            }

            @Override
            public Snapshot snapshot() {
                return _ -> {};
            }

            @Override
            public void restore(DataInputStream in) {}
        };
        ZabNode node = ZabNode.builder()
                .id(1)
                .peers("1=alone:1")
                .storage(Storage.inMemory())
                .transport(new InMemoryNetwork().transport(1))
                .stateMachine(stuck)
                .start();
        node.awaitReady(Duration.ofSeconds(20));
        var _ = node.propose(new byte[1]);
        applying.await();
        Closing closing = new Closing();
        closing.last("the rest", ENOUGH, () -> closed.add("the rest"));
        closing.first("the node", SOON, node::close);

        closing.close();

        assertThat(closed).containsExactly("the rest");
    }
}
