package io.zab.runtime;

import io.zab.AppliedCommand;
import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.QueryView;
import io.zab.Timeouts;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.heap.RecordCounts;
import io.zab.heap.SharedHeap;
import io.zab.protocol.PeerMembers;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.heap.RecordLimit;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.record.RecordHost;
import io.zab.runtime.record.RecordMachine;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.request.Footprint;
import io.zab.runtime.request.PendingAnswer;
import io.zab.runtime.request.PendingProposal;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.support.Input;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Submits one mount's proposals and reads to its node. Any thread. */
final class NodeMountHost implements RecordHost, SharedHeap.Owner {
    private final int id;
    private final Node node;
    private final NodeConfig config;
    private final ControlDriver driver;
    private final NodeScope scope;
    private final String label;
    private final RecordCounts counts;

    NodeMountHost(MountSpec mount, Node node, NodeConfig config, ControlDriver driver, NodeScope scope) {
        this.scope = scope;
        this.id = mount.id();
        this.label = mount.descriptor().label();
        this.node = node;
        this.config = config;
        this.driver = driver;
        this.counts = new RecordCounts(mount.name(), () -> driver.active().activeVersion(mount.id()));
        if (mount.machine() instanceof RecordMachine) {
            driver.recordLimit().add(counts);
        }
    }

    @Override
    public ZabNode node() {
        return node;
    }

    @Override
    public RecordLimit heap() {
        return driver.recordLimit();
    }

    @Override
    public RecordCounts counts() {
        return counts;
    }

    @Override
    public NodeScope scope() {
        return scope;
    }

    @Override
    public Callbacks callbacks() {
        return node.requests().callbacks();
    }

    @Override
    public RequestExceptions exceptions() {
        return node.requests().exceptions();
    }

    @Override
    public int requestsMax() {
        return config.admission().requestsMax();
    }

    @Override
    public @Nullable ZabException admit(PendingAnswer call, Permits permits, String what, String prefix) {
        ZabException refusal = node.admission().admit(call, permits, what, prefix);
        if (refusal == null && callbacks().deadlines().add(call)) {
            scope.mailbox().put((Input.Routine) _ -> {});
        }
        return refusal;
    }

    @Override
    public boolean isApplicationThread() {
        return node.isApplicationThread();
    }

    @Override
    public Timeouts timeouts() {
        return config.timeouts();
    }

    @Override
    public Duration proposeTimeout() {
        return config.proposeTimeout();
    }

    @Override
    public int payloadBytesMax() {
        return node.payloadBytesMax();
    }

    @Override
    public ZabException refuseAsTooLarge() {
        return node.refuseAsTooLarge();
    }

    @Override
    public @Nullable NotAppliedException refuseInApply() {
        return node.refuseInApply();
    }

    @Override
    public boolean waitsForRoom() {
        return config.admission().waitForRoom();
    }

    @Override
    public boolean hasRoom(int bytes) {
        return node.hasRoom(bytes);
    }

    @Override
    public int activeVersion() {
        return driver.active().activeVersion(id);
    }

    @Override
    public boolean isFormat2Active() {
        return driver.active().hasRecordFormat();
    }

    @Override
    public Zxid restoredFrom() {
        return driver.restoredFrom();
    }

    @Override
    public boolean isStandalone() {
        if (config.level() != 1 || config.addresses().size() != 1) {
            return false;
        }
        PeerMembers members = scope.board().peer().members();
        return members.voters().size() == 1
                && members.voters().contains(config.self())
                && members.pendingVoters().isEmpty();
    }

    @Override
    public @Nullable String peerListProblem() {
        return node.peerListProblem();
    }

    @Override
    public void requestVersion() {
        driver.requestVersion(id);
    }

    @Override
    public String describeInactiveVersion() {
        return driver.describeRequest(id);
    }

    @Override
    public @Nullable String heldUpgrade() {
        return scope.board().notReadyReason() == null ? driver.control().describeHold(id) : null;
    }

    @Override
    public boolean hasCaughtUp() {
        return scope.board().hasCaughtUp();
    }

    @Override
    public boolean isSuspended() {
        return scope.board().suspendedReason() != null;
    }

    @Override
    public boolean isFollowedBy(PeerId peer) {
        return scope.board().isFollowedBy(peer, config.timeouts().followerTimeout());
    }

    @Override
    public CompletableFuture<@Nullable Object> propose(byte[] command, int since, Duration deadline, Lane lane) {
        return propose(command, since, deadline, lane, () -> Footprint.GROWTH);
    }

    @Override
    public CompletableFuture<@Nullable Object> propose(
            byte[] command, int since, Duration deadline, Lane lane, Supplier<Footprint> footprint) {
        PendingProposal<@Nullable Object> proposal = node.newProposal(command, deadline, (_, result) -> result);
        proposal.useFootprint(footprint);
        return this.<@Nullable Object>submit(proposal, since, lane);
    }

    @Override
    public @Nullable ZabException refuseGrowth() {
        return node.refuseGrowth();
    }

    @Override
    public CompletableFuture<AppliedCommand<@Nullable Object>> proposeWithZxid(
            byte[] command, int since, Duration deadline, Lane lane) {
        return submit(
                node.newProposal(
                        command, deadline, (zxid, result) -> new AppliedCommand<@Nullable Object>(zxid, result)),
                since,
                lane);
    }

    private <T extends @Nullable Object> CompletableFuture<T> submit(
            PendingProposal<T> proposal, int since, Lane lane) {
        proposal.target(id, Math.max(1, since));
        proposal.useLane(Objects.requireNonNull(lane, "lane"));
        return node.submit(proposal);
    }

    @Override
    public CompletableFuture<Zxid> readBarrier(Duration deadline, Lane lane) {
        return node.readBarrier(deadline, Objects.requireNonNull(lane, "lane"));
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> query(
            Callable<QueryView<T>> opener, Duration deadline, Executor executor) {
        return node.query(opener, deadline, executor);
    }

    @Override
    public CompletableFuture<Zxid> leaseBarrier(Duration lease) {
        return driver.leases().inspects(id) ? node.leaseBarrier(lease) : readBarrier(lease, Lane.CONTROL);
    }

    @Override
    public Zxid leaseIndex() {
        return driver.leases().readIndex();
    }

    @Override
    public void flush() {
        node.flush();
    }

    @Override
    public void fail(Throwable cause) {
        scope.stop().fail(label, cause);
    }

    @Override
    public String nameSettings(String message) {
        return scope.board().nameSettings(message);
    }

    @Override
    public int payloadBytesRequested() {
        return Math.max(payloadBytesMax(), config.payload().requested());
    }

    @Override
    public void limitLeaderSilence(Duration limit) {
        scope.board()
                .limitLeaderSilence(Math.max(
                        TimeUnit.NANOSECONDS.convert(limit),
                        5 * config.timeouts().heartbeat().toNanos()));
    }
}
