package io.zab.server.kv;

import io.zab.Applied;
import io.zab.ClusterAdmin;
import io.zab.Members;
import io.zab.MetricsListener;
import io.zab.NodeHealth;
import io.zab.NodeStatus;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.ReplicaComparison;
import io.zab.Role;
import io.zab.RoleChange;
import io.zab.Transaction;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.Zxid;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A fake node that applies each proposal immediately, or fails it as the test directs. */
public final class FakeNode implements ZabNode {
    private final KvStore store;
    private Zxid last = Zxid.of(3, 16);
    private volatile RuntimeException failure;
    private volatile long diskUsableBytes = 1_000_000;
    private volatile Duration lastDeadline = Duration.ZERO;
    private volatile int proposals;
    private volatile int reads;
    private final Queue<KvCommand> rivals = new ConcurrentLinkedQueue<>();
    private volatile CompletableFuture<Void> quorum = CompletableFuture.completedFuture(null);

    public FakeNode(KvStore store) {
        this.store = store;
    }

    /** Makes later proposals and linearizable reads fail with the given exception. Null restores success. */
    public void failWith(RuntimeException thrown) {
        failure = thrown;
    }

    /** Sets the free disk space that the status reports. The reserve is 1,000 bytes. */
    public void fillDiskUpTo(long usableBytes) {
        diskUsableBytes = usableBytes;
    }

    /** Applies one of these commands just before each later proposal, as if another node had won a race. */
    public void interleave(KvCommand... commands) {
        rivals.addAll(List.of(commands));
    }

    /** Delays the results of later proposals until the returned future is completed. */
    public CompletableFuture<Void> withholdResults() {
        quorum = new CompletableFuture<>();
        return quorum;
    }

    public Duration lastDeadline() {
        return lastDeadline;
    }

    /** Returns the number of proposals, including failed ones. */
    public synchronized int proposals() {
        return proposals;
    }

    public int reads() {
        return reads;
    }

    @Override
    public CompletableFuture<Applied> propose(byte[] payload) {
        return propose(payload, Duration.ofSeconds(10));
    }

    @Override
    public synchronized CompletableFuture<Applied> propose(byte[] payload, Duration deadline) {
        lastDeadline = deadline;
        proposals++;
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        KvCommand rival = rivals.poll();
        if (rival != null) {
            last = last.plus(1);
            store.apply(transaction(last, rival.encode()));
        }
        last = last.plus(1);
        byte[] result = store.apply(transaction(last, payload));
        Applied applied = new Applied(last, result);
        return quorum.thenApply(_ -> applied);
    }

    static Transaction transaction(Zxid zxid, byte[] payload) {
        return new Transaction(
                zxid, PeerId.of(1), Instant.EPOCH, ByteBuffer.wrap(payload).asReadOnlyBuffer());
    }

    @Override
    public CompletableFuture<@Nullable Void> transferLeadership(PeerId target) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<@Nullable Void> transferLeadership() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Zxid> readBarrier() {
        return readBarrier(Duration.ofSeconds(10));
    }

    @Override
    public CompletableFuture<Zxid> readBarrier(Duration deadline) {
        return read(() -> last, deadline);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> read(Supplier<? extends T> function) {
        return read(function, Duration.ofSeconds(10));
    }

    @Override
    public synchronized <T extends @Nullable Object> CompletableFuture<T> read(
            Supplier<? extends T> function, Duration deadline) {
        lastDeadline = deadline;
        reads++;
        return failure == null ? readLocal(function, deadline) : CompletableFuture.failedFuture(failure);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> readLocal(Supplier<? extends T> function) {
        return readLocal(function, Duration.ofSeconds(10));
    }

    @Override
    public synchronized <T extends @Nullable Object> CompletableFuture<T> readLocal(
            Supplier<? extends T> function, Duration deadline) {
        return CompletableFuture.completedFuture(function.get());
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> readAtLeast(Zxid zxid, Supplier<? extends T> function) {
        return readLocal(function);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> readAtLeast(
            Zxid zxid, Supplier<? extends T> function, Duration deadline) {
        return readLocal(function);
    }

    @Override
    public void awaitReady(Duration timeout) {}

    @Override
    public NodeStatus status() {
        return new NodeStatus(
                "fake",
                PeerId.of(1),
                Role.LEADING,
                PeerId.of(1),
                3,
                last,
                last,
                last,
                last,
                true,
                true,
                null,
                true,
                null,
                0,
                0,
                7,
                diskUsableBytes,
                diskUsableBytes < 1_000,
                List.of(new NodeStatus.Peer(PeerId.of(2), true, Duration.ofMillis(12), last, true, null, null)),
                List.of(new RoleChange(
                        Instant.EPOCH, Role.LOOKING, Role.LEADING, Reason.ELECTED, PeerId.of(1), 3, Zxid.of(2, 9), "")),
                List.of(),
                null);
    }

    @Override
    public ClusterAdmin admin() {
        return new ClusterAdmin() {
            @Override
            public Members members() {
                return Members.of(List.of(PeerId.of(1), PeerId.of(2)), List.of(), List.of(), 1);
            }

            @Override
            public List<NodeStatus.Peer> observerProgress() {
                return List.of();
            }

            @Override
            public CompletableFuture<Members> change(VoterChange change, Duration deadline) {
                if (failure != null) {
                    return CompletableFuture.failedFuture(failure);
                }
                throw new UnsupportedOperationException();
            }

            @Override
            public CompletableFuture<Zxid> backup(Path file, Duration deadline) {
                throw new UnsupportedOperationException();
            }

            @Override
            public String clusterId() {
                return null;
            }

            @Override
            public String incompleteReason() {
                return null;
            }

            @Override
            public String fullCopyProblem() {
                return null;
            }

            @Override
            public String storageProblem() {
                return diskUsableBytes < 1_000 ? "the disk has only " + diskUsableBytes + " bytes free" : null;
            }

            @Override
            public Set<PeerId> poorLinks() {
                return Set.of();
            }

            @Override
            public SortedMap<PeerId, PeerAddress> addresses() {
                return Collections.emptySortedMap();
            }

            @Override
            public List<String> pendingUpgrade() {
                return List.of();
            }

            @Override
            public boolean isUpgradeHeld() {
                return false;
            }

            @Override
            public CompletableFuture<Void> finishUpgrade(Duration deadline) {
                throw new UnsupportedOperationException();
            }

            @Override
            public CompletableFuture<Zxid> takeSnapshot(Duration deadline) {
                throw new UnsupportedOperationException();
            }

            @Override
            public ReplicaComparison lastComparison() {
                return null;
            }

            @Override
            public CompletableFuture<ReplicaComparison> compareReplicas(Duration deadline) {
                throw new UnsupportedOperationException();
            }

            @Override
            public CompletableFuture<ReplicaComparison> repair(PeerId node, PeerId source, Duration deadline) {
                throw new UnsupportedOperationException();
            }

            @Override
            public CompletableFuture<ReplicaComparison> forceRepair(PeerId node, PeerId source, Duration deadline) {
                throw new UnsupportedOperationException();
            }

            @Override
            public String suspendedReason() {
                return null;
            }
        };
    }

    @Override
    public void awaitMountsActive(Duration timeout) {}

    @Override
    public int payloadBytesMax() {
        return 1 << 20;
    }

    @Override
    public NodeHealth health() {
        return NodeHealth.of(status());
    }

    @Override
    public void addMetricsListener(MetricsListener listener) {}

    @Override
    public void removeMetricsListener(MetricsListener listener) {}

    @Override
    public CompletableFuture<Void> moveLeadership(PeerId target) {
        return transferLeadership(target);
    }

    @Override
    public void close() {}
}
