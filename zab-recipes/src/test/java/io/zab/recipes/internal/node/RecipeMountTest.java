package io.zab.recipes.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.AppliedCommand;
import io.zab.MountHost;
import io.zab.NodeStatus;
import io.zab.OverloadedException;
import io.zab.PayloadTooLargeException;
import io.zab.PeerId;
import io.zab.QueryView;
import io.zab.Role;
import io.zab.Timeouts;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.testkit.cluster.TestCluster;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The link between the recipes and their node, in states that a healthy cluster reaches only rarely. */
@Timeout(120)
class RecipeMountTest {
    private final RecipeMount recipes = new RecipeMount(CoordinationOptions.defaults());

    /** A leader that only peer 2 follows. */
    private static final class FakeHost implements MountHost {
        final CompletableFuture<Zxid> barrier = new CompletableFuture<>();
        boolean full;

        @Override
        public ZabNode node() {
            PeerId self = PeerId.of(1);
            Zxid none = Zxid.NONE;
            NodeStatus status = new NodeStatus(
                    "fake",
                    self,
                    Role.LEADING,
                    self,
                    1,
                    none,
                    none,
                    none,
                    none,
                    true,
                    true,
                    null,
                    true,
                    null,
                    0,
                    0,
                    0,
                    0,
                    false,
                    List.of(),
                    List.of(),
                    List.of(),
                    null);
            return (ZabNode) Proxy.newProxyInstance(
                    ZabNode.class.getClassLoader(), new Class<?>[] {ZabNode.class}, (_, _, _) -> status);
        }

        @Override
        public Timeouts timeouts() {
            return Timeouts.defaults();
        }

        @Override
        public Duration proposeTimeout() {
            return Duration.ofSeconds(10);
        }

        @Override
        public int payloadBytesMax() {
            return 1 << 20;
        }

        @Override
        public int activeVersion() {
            return 1;
        }

        @Override
        public CompletableFuture<Object> propose(byte[] command, int since, Duration deadline, Lane lane) {
            return full ? CompletableFuture.failedFuture(new OverloadedException("full")) : new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<Zxid> readBarrier(Duration deadline, Lane lane) {
            return barrier;
        }

        @Override
        public int payloadBytesRequested() {
            return payloadBytesMax();
        }

        @Override
        public ZabException refuseAsTooLarge() {
            return new PayloadTooLargeException("too large");
        }

        @Override
        public boolean hasCaughtUp() {
            return true;
        }

        @Override
        public boolean waitsForRoom() {
            return false;
        }

        @Override
        public boolean hasRoom(int bytes) {
            return true;
        }

        @Override
        public Zxid restoredFrom() {
            return Zxid.NONE;
        }

        @Override
        public boolean isStandalone() {
            return false;
        }

        @Override
        public void requestVersion() {}

        @Override
        public String peerListProblem() {
            return null;
        }

        @Override
        public String describeInactiveVersion() {
            return "the version is not active yet";
        }

        @Override
        public String heldUpgrade() {
            return null;
        }

        @Override
        public boolean isSuspended() {
            return false;
        }

        @Override
        public boolean isFollowedBy(PeerId peer) {
            return peer.equals(PeerId.of(2));
        }

        @Override
        public CompletableFuture<AppliedCommand<Object>> proposeWithZxid(
                byte[] command, int since, Duration deadline, Lane lane) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void flush() {}

        @Override
        public <T> CompletableFuture<T> query(Callable<QueryView<T>> opener, Duration deadline, Executor executor) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Zxid> leaseBarrier(Duration lease) {
            return barrier;
        }

        @Override
        public Zxid leaseIndex() {
            return Zxid.NONE;
        }

        @Override
        public void fail(Throwable cause) {}

        @Override
        public String nameSettings(String message) {
            return message;
        }

        @Override
        public void limitLeaderSilence(Duration limit) {}
    }

    @AfterEach
    void close() {
        recipes.onClosed();
    }

    /**
     * A peer that does not follow can neither renew nor replace its session, so only the leader's suspicion frees its
     * holds.
     */
    @Test
    void peerThatIsConnectedButDoesNotFollowIsUnreachable() {
        recipes.onStart(new FakeHost());
        assertThat(recipes.isReachable(2)).isTrue();
        assertThat(recipes.isReachable(3)).isFalse();
    }

    private RecipeProcess startFull() {
        FakeHost host = new FakeHost();
        host.full = true;
        recipes.onStart(host);
        return recipes.engine().process();
    }

    @Test
    void alarmRunsDuringAStreamOfRejections() throws Exception {
        RecipeProcess process = startFull();
        CompletableFuture<Boolean> alarmCameFirst = new CompletableFuture<>();
        recipes.propose(new byte[1], MountHost.Lane.DIRECT, Duration.ofDays(1), (_, _) -> {
            process.scheduler().after(0, () -> alarmCameFirst.complete(true));
            proposeRepeatedly(1_000, () -> alarmCameFirst.complete(false));
        });
        assertThat(alarmCameFirst.get()).isTrue();
    }

    private void proposeRepeatedly(int times, Runnable then) {
        if (times == 0) {
            then.run();
        } else {
            recipes.propose(
                    new byte[1],
                    MountHost.Lane.DIRECT,
                    Duration.ofDays(1),
                    (_, _) -> proposeRepeatedly(times - 1, then));
        }
    }

    @Test
    void mostRejectedWritesNeedNeitherTheMonitorNorACallbackThread() throws Exception {
        var writes = Stream.generate(() -> recipes.engine().counter("c").addAndGet(1))
                .limit(320);
        synchronized (startFull()) {
            var failed = CompletableFuture.supplyAsync(
                    () -> writes.filter(CompletableFuture::isCompletedExceptionally)
                            .count(),
                    task -> new Thread(task).start());
            assertThat(failed.get(30, TimeUnit.SECONDS)).isEqualTo(310);
        }
    }

    /** The protocol thread delivers a result if its deadline passes while the apply thread still has it in a batch. */
    @Test
    void protocolThreadDeliversAResultWithoutWaitingForTheMonitor() throws Exception {
        FakeHost host = new FakeHost();
        recipes.onStart(host);
        CompletableFuture<Long> read = recipes.engine().counter("c").get();
        synchronized (recipes.engine().process()) {
            CompletableFuture.runAsync(() -> host.barrier.complete(Zxid.NONE), task -> new Thread(task).start())
                    .get(30, TimeUnit.SECONDS);
        }
        assertThat(read.get()).isZero();
    }

    @Test
    @Tag("long")
    void holdOfANodeWhoseRecipesFailedIsFreed() throws Exception {
        try (TestCluster<Engine> cluster = TestCluster.start(3, builder -> {
            RecipeMount own = new RecipeMount(CoordinationOptions.defaults());
            builder.mount(own.mount());
            return own.engine();
        })) {
            Hold hold = cluster.get(2).lock("a").acquireBlocking();
            RecipeProcess process = cluster.get(2).process();
            synchronized (process) {
                process.scheduler().after(0, () -> {
                    throw new OutOfMemoryError("expected by the test");
                });
            }
            hold.lost().get();
            cluster.await(
                    "the lock to be free",
                    Duration.ofSeconds(30),
                    () -> cluster.get(1)
                            .lock("a")
                            .tryAcquire(Duration.ofSeconds(1))
                            .exceptionally(_ -> Optional.empty())
                            .get()
                            .isPresent());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeIsNeitherLiveNorReadyAfterAThreadOfTheRecipesFails(boolean onTimer) throws Exception {
        try (TestCluster<Engine> cluster = TestCluster.start(1, builder -> {
            builder.mount(recipes.mount());
            return recipes.engine();
        })) {
            ZabNode node = cluster.node(1);
            Hold hold = cluster.get(1).lock("a").acquireBlocking();
            RecipeProcess process = cluster.get(1).process();
            Error error = new OutOfMemoryError("expected by the test");
            Runnable failing = () -> {
                throw error;
            };

            if (onTimer) {
                process.runLocked(() -> process.scheduler().after(0, failing));
            } else {
                recipes.dispatch(failing);
            }

            hold.lost().get();
            cluster.await(() -> !node.health().live().ok());
            assertThat(node.health().ready().ok()).isFalse();
            assertThat(node.status().failure()).hasCause(error).hasMessageContaining("recipes");
        }
    }
}
