package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Renewals on real threads, behind work that takes far longer than any lease unless the test ends it. */
@Timeout(120)
class BacklogTest {
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final long THREAT = 1;
    private static final long UNTESTABLE = 2;
    private static final int STEPS = 4_000;

    private final AtomicLong steps = new AtomicLong();
    private volatile boolean slow = true;

    private long work() {
        LockSupport.parkNanos(slow ? 20_000_000 : 0);
        return steps.incrementAndGet();
    }

    private final class Library implements TypedStateMachine<Long, Long>, MountListener {
        final Mount<Long, Long, Library> mount = Mount.withListener(1, "library", 1, Codec.longs(), this, this);
        volatile MountHost host;
        volatile boolean threatened;

        @Override
        public Long apply(Long command, Transaction transaction) {
            work();
            threatened = command != 0;
            return command;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}

        @Override
        public void onStart(MountHost started) {
            host = started;
        }

        @Override
        public boolean hasSessions() {
            return false;
        }

        @Override
        public Optional<BiPredicate<PeerId, ByteBuffer>> leaseThreats() {
            return Optional.of((_, command) -> {
                long value = command.getLong();
                if (value == UNTESTABLE) {
                    throw new AssertionError("unknown command");
                }
                return value == THREAT;
            });
        }
    }

    @Test
    @Tag("integration")
    void laggingLeaderHandsOverAndItsLossNamesTheLag() throws Exception {
        try (TestCluster<Coordination> cluster = TestCluster.start(3, builder -> {
            Coordination zab = Coordination.create();
            builder.mount(zab.mount());
            return zab;
        })) {
            int leader = cluster.awaitLeader();
            int other = leader % 3 + 1;
            Hold held = cluster.get(leader).lock("shared").acquireBlocking();
            var waiting = cluster.get(leader).lock("shared").acquire();
            for (int i = 0; i < STEPS; i++) {
                var _ = cluster.node(leader).readLocal(this::work, WAIT);
            }
            cluster.await(() -> steps.get() > 10);

            cluster.get(other).lock("shared").acquireBlocking().close();

            assertThat(held.isValid()).isFalse();
            // A stall of the machine takes precedence as the cause.
            assertThatThrownBy(waiting::get).hasMessageFindingMatch("lagged behind the log|this process stalled");
            slow = false;
        }
    }

    @ParameterizedTest
    @CsvSource({"false," + THREAT, "true," + THREAT, "true," + UNTESTABLE})
    void renewalOvertakesCommandsAndReadsButNoThreat(boolean reads, long threat) throws Exception {
        try (TestCluster<Library> cluster = TestCluster.start(1, builder -> {
            Library library = new Library();
            builder.mount(library.mount);
            return library;
        })) {
            Library library = cluster.get(1);
            ZabNode node = cluster.node(1);
            long end = library.mount.proposeWithZxid(0L).get().zxid().value() + (reads ? 0 : STEPS);
            CompletableFuture<?> last = null;
            for (int i = 0; i < STEPS; i++) {
                last = reads ? node.readLocal(this::work, WAIT) : library.mount.propose(0L, WAIT);
            }
            cluster.await(() -> node.status().committedZxid().value() >= end);

            library.host.leaseBarrier(LEASE).get();
            assertThat(last).isNotDone();

            long before = node.status().lastZxid().value();
            var _ = library.mount.propose(threat, WAIT);
            cluster.await(() -> node.status().committedZxid().value() > before);
            CompletableFuture<Boolean> sawThreat =
                    library.host.leaseBarrier(LEASE).thenApply(_ -> library.threatened);
            long seen = steps.get();
            cluster.await(() -> steps.get() > seen + 5);
            slow = false;
            assertThat(sawThreat.get()).isTrue();
        }
    }
}
