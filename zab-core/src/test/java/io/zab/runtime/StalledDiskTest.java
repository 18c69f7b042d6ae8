package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Applied;
import io.zab.MetricsListener;
import io.zab.NodeHealth;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Waits;
import io.zab.ZabNode;
import io.zab.storage.Disk;
import io.zab.storage.DiskFile;
import io.zab.storage.disk.InMemoryDisk;
import io.zab.transport.InMemoryNetwork;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a node whose disk hangs in an fsync while its network works. */
@Timeout(60)
@Tag("integration")
class StalledDiskTest {
    /** An in-memory disk whose syncs can be blocked. */
    private static final class HeldDisk {
        private volatile CountDownLatch gate = new CountDownLatch(0);

        Disk disk() {
            InMemoryDisk real = new InMemoryDisk();
            return proxy(Disk.class, (method, args) -> {
                Object result = method.invoke(real, args);
                return result instanceof DiskFile file ? held(file) : result;
            });
        }

        private DiskFile held(DiskFile real) {
            return proxy(DiskFile.class, (method, args) -> {
                if (method.getName().equals("sync")) {
                    gate.await();
                }
                return method.invoke(real, args);
            });
        }

        private interface Call {
            @Nullable
            Object make(Method method, @Nullable Object @Nullable [] args) throws Exception;
        }

        private static <T> T proxy(Class<T> kind, Call call) {
            return kind.cast(Proxy.newProxyInstance(kind.getClassLoader(), new Class<?>[] {kind}, (_, method, args) -> {
                try {
                    return call.make(method, args);
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            }));
        }

        void hold() {
            gate = new CountDownLatch(1);
        }

        void release() {
            gate.countDown();
        }
    }

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final List<HeldDisk> disks = List.of(new HeldDisk(), new HeldDisk(), new HeldDisk());
    private final List<ZabNode> nodes = new ArrayList<>();

    private void start() throws Exception {
        for (int id = 1; id <= 3; id++) {
            nodes.add(NodeStarter.start(
                    NodeConfigs.of(id, 3, network, disks.get(id - 1).disk(), 1 << 20, 0), UnaryOperator.identity()));
        }
        for (ZabNode node : nodes) {
            node.awaitReady(Duration.ofSeconds(20));
        }
    }

    private int leader() {
        for (int i = 0; i < 3; i++) {
            if (nodes.get(i).status().role() == Role.LEADING) {
                return i;
            }
        }
        throw new AssertionError("no leader");
    }

    @AfterEach
    void close() {
        disks.forEach(HeldDisk::release);
        nodes.forEach(ZabNode::close);
    }

    /** The follower still answers heartbeats. */
    @Test
    @Tag("long")
    void followerIsNotReadyWhileItsDiskIsStalled() throws Exception {
        start();
        int stalled = (leader() + 1) % 3;
        List<MetricsListener.Stall> stalls = new CopyOnWriteArrayList<>();
        nodes.get(stalled).addMetricsListener(new MetricsListener() {
            @Override
            public void onStall(Stall stall) {
                stalls.add(stall);
            }
        });
        disks.get(stalled).hold();
        CompletableFuture<Applied> applied = nodes.get(leader()).propose(bytes("x"));
        applied.get(20, TimeUnit.SECONDS);
        ZabNode node = nodes.get(stalled);
        Waits.until(
                Duration.ofSeconds(40),
                () -> "a stalled disk in " + node.status(),
                () -> String.valueOf(node.status().notReadyReason())
                        .contains("disk stalled: no pending write completed in"));
        // The other follower has no session with the stalled one, but must not count it either.
        for (int i = 0; i < 3; i++) {
            NodeHealth.Check safe = nodes.get(i).health().safeToRestart();
            assertThat(i == stalled || !safe.ok()).as(safe.reason()).isTrue();
        }
        disks.get(stalled).release();
        nodes.get(stalled).awaitReady(Duration.ofSeconds(20));
        assertThat(stalls).containsExactly(MetricsListener.Stall.DISK);
    }

    @Test
    void leaderWithStalledDiskTransfersLeadershipWithoutFailures() throws Exception {
        start();
        int stalled = leader();
        disks.get(stalled).hold();
        CompletableFuture<Applied> first = nodes.get(stalled).propose(bytes("first"));
        first.get(20, TimeUnit.SECONDS); // Committed by the other disks.

        long epoch = first.join().zxid().epoch();
        CompletableFuture<Applied> own = nodes.get(stalled).propose(bytes("of the stalled one"));
        ZabNode other = nodes.get((stalled + 1) % 3);
        Applied applied;
        do {
            applied = other.propose(bytes("x")).get(20, TimeUnit.SECONDS);
        } while (applied.zxid().epoch() == epoch);

        assertThat(nodes.get(stalled).status().role())
                .as("it waits for its log")
                .isEqualTo(Role.LOOKING);
        assertThat(nodes.get(stalled).status().roleChanges()).last().satisfies(change -> {
            assertThat(change.reason()).isEqualTo(Reason.DISK_STALLED);
            assertThat(change.detail())
                    .startsWith("to peer ")
                    .contains("disk stalled: no pending operation completed in ");
        });
        disks.get(stalled).release();
        assertThat(own.get(20, TimeUnit.SECONDS).zxid().epoch()).isGreaterThanOrEqualTo(epoch);
        nodes.get(stalled).awaitReady(Duration.ofSeconds(20));
    }
}
