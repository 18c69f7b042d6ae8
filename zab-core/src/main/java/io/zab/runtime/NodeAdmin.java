package io.zab.runtime;

import io.zab.ClusterAdmin;
import io.zab.Members;
import io.zab.NodeStatus;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.VoterChange;
import io.zab.Zxid;
import io.zab.heap.SharedHeap;
import io.zab.protocol.PeerStatus;
import io.zab.runtime.admission.RequestAdmission;
import io.zab.runtime.backup.OnlineBackups;
import io.zab.runtime.compare.CheckRequests;
import io.zab.runtime.continuous.LogCopy;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.record.RecordEntries;
import io.zab.runtime.status.StatusBoard;
import io.zab.transport.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Implements {@link ClusterAdmin}. Thread-safe. */
final class NodeAdmin implements ClusterAdmin, SharedHeap.Owner, RecordEntries.Owner, LogCopy.Owner {
    private final StatusBoard board;
    private final VoterChanges changes;
    private final UpgradeRequests upgrades;
    private final OnlineBackups backups;
    private final CheckRequests checks;
    private final RequestAdmission admission;
    private final SortedMap<PeerId, PeerAddress> listed;
    private final Endpoint endpoint;
    private final SharedHeap heap;
    private final List<MountSpec> mounts;

    NodeAdmin(
            StatusBoard board,
            VoterChanges changes,
            UpgradeRequests upgrades,
            StateMachines machines,
            RequestAdmission admission,
            NodeConfig config,
            Endpoint endpoint,
            SharedHeap heap) {
        this.heap = heap;
        this.listed = config.addresses();
        this.mounts = config.mounts();
        this.endpoint = endpoint;
        this.backups = machines.backups();
        this.checks = machines.checks();
        this.admission = admission;
        this.board = board;
        this.changes = changes;
        this.upgrades = upgrades;
    }

    @Override
    public SharedHeap heap() {
        return heap;
    }

    @Override
    public List<MountSpec> mounts() {
        return mounts;
    }

    @Override
    public LogCopy logCopy() {
        return backups.logCopy();
    }

    @Override
    public Members members() {
        return board.members();
    }

    @Override
    public @Nullable String incompleteReason() {
        return board.incompleteReason();
    }

    @Override
    public @Nullable String fullCopyProblem() {
        return board.copyProblem();
    }

    @Override
    public @Nullable String storageProblem() {
        return admission.storageProblem();
    }

    @Override
    public Set<PeerId> poorLinks() {
        return board.poorLinks();
    }

    @Override
    public @Nullable String clusterId() {
        PeerStatus status = board.peer();
        return status.bootstrapped() ? String.valueOf(status.clusterId()) : null;
    }

    @Override
    public SortedMap<PeerId, PeerAddress> addresses() {
        Members members = members();
        SortedMap<PeerId, PeerAddress> found = new TreeMap<>();
        for (Set<PeerId> ids : List.of(members.voters(), members.pendingVoters(), members.observers())) {
            for (PeerId id : ids) {
                PeerAddress learned = endpoint.learnedAddress(id);
                PeerAddress address = learned == null ? listed.get(id) : learned;
                if (address != null) {
                    found.put(id, address);
                }
            }
        }
        return Collections.unmodifiableSortedMap(found);
    }

    @Override
    public List<NodeStatus.Peer> observerProgress() {
        return board.observerProgress();
    }

    @Override
    public CompletableFuture<Members> change(VoterChange change, Duration deadline) {
        return changes.submit(Objects.requireNonNull(change, "change"), Objects.requireNonNull(deadline, "deadline"));
    }

    @Override
    public List<String> pendingUpgrade() {
        return upgrades.pending();
    }

    @Override
    public boolean isUpgradeHeld() {
        return upgrades.isHeld();
    }

    @Override
    public CompletableFuture<@Nullable Void> finishUpgrade(Duration deadline) {
        return upgrades.finish(Objects.requireNonNull(deadline, "deadline"));
    }

    @Override
    public CompletableFuture<Zxid> backup(Path file, Duration deadline) {
        return backups.start(
                Objects.requireNonNull(file, "file"),
                Objects.requireNonNull(deadline, "deadline"),
                admission::admit,
                admission::isDiskLow);
    }

    @Override
    public CompletableFuture<Zxid> takeSnapshot(Duration deadline) {
        return checks.snapshot(deadline);
    }

    @Override
    public @Nullable ReplicaComparison lastComparison() {
        return checks.latest();
    }

    @Override
    public CompletableFuture<ReplicaComparison> compareReplicas(Duration deadline) {
        return checks.compare(deadline);
    }

    @Override
    public CompletableFuture<ReplicaComparison> repair(PeerId node, PeerId source, Duration deadline) {
        return checks.repair(node, Objects.requireNonNull(source, "source"), false, deadline);
    }

    @Override
    public CompletableFuture<ReplicaComparison> forceRepair(PeerId node, PeerId source, Duration deadline) {
        return checks.repair(node, Objects.requireNonNull(source, "source"), true, deadline);
    }

    @Override
    public @Nullable String suspendedReason() {
        return board.suspendedReason();
    }
}
