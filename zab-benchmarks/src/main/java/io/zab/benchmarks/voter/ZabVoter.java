package io.zab.benchmarks.voter;

import io.zab.FailoverStep;
import io.zab.Mount;
import io.zab.NodeStatus;
import io.zab.Reason;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.benchmarks.cluster.WriteCounter;
import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.load.Waits;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.transport.Transport;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A zab node with the default settings and its own transport. An index after the voters makes it an observer. */
final class ZabVoter implements Voter {
    /** Observers share a JVM, so each gets less than the default half of the heap. */
    private static final long OBSERVER_MEMORY_BYTES = 64 << 20;

    private static final long DEFAULT_SNAPSHOT_TRANSACTIONS = 100_000;
    private static final int SEGMENTS_PER_SNAPSHOT = 4;

    private final WriteCounter counter = new WriteCounter();
    private final @Nullable Mount<Orders.Command, Long, Orders> orders =
            Boolean.getBoolean(VoterJvm.TYPED_PROPERTY) ? Orders.mount() : null;
    private final @Nullable Mount<byte[], Long, PayloadCounter> payloads =
            Boolean.getBoolean(VoterJvm.MOUNT_PROPERTY) ? PayloadCounter.mount() : null;
    private final @Nullable Coordination recipes =
            Boolean.getBoolean(VoterJvm.RECIPES_PROPERTY) ? Coordination.create() : null;
    private final @Nullable ZabSeats seats = Boolean.getBoolean(VoterJvm.SEATS_PROPERTY) ? new ZabSeats() : null;
    private final MessageCounter messages = new MessageCounter();
    private final ZabNode node;

    /** Created on demand, so that the other measurements run without a listener. */
    private @Nullable SnapshotTimes snapshots;

    ZabVoter(int index, Layout layout, Transport transport) {
        ZabNodeBuilder builder = ZabNode.builder()
                .cluster("benchmark")
                .peers(ZabMember.peers(layout.hosts(), layout.firstPorts()))
                .dataDir(layout.path().resolve("zab-" + (index + 1)))
                .transport(index == layout.voters() ? messages.wrap(transport) : transport)
                .stateMachine(counter);
        if (index >= layout.voters()) {
            builder.observer()
                    .memoryBudget(OBSERVER_MEMORY_BYTES)
                    .snapshotEvery(DEFAULT_SNAPSHOT_TRANSACTIONS, layout.observerSnapshotBytes())
                    .segmentBytes(layout.observerSnapshotBytes() / SEGMENTS_PER_SNAPSHOT);
        } else if (Boolean.getBoolean(VoterJvm.DYNAMIC_PROPERTY)) {
            builder.id(index + 1).dynamicMembership();
        } else {
            builder.id(index + 1).fixedVoters();
        }
        if (orders != null) {
            builder.mount(orders);
        } else if (payloads != null) {
            builder.mount(payloads);
        }
        if (recipes != null) {
            builder.mount(recipes.mount());
        }
        if (seats != null) {
            seats.mountOn(builder);
        }
        node = builder.start();
    }

    @Override
    public long epoch() {
        NodeStatus status = node.status();
        if (status.failure() != null) {
            throw new IllegalStateException("The zab node has stopped", status.failure());
        }
        return status.ready() ? status.epoch() : 0;
    }

    @Override
    public boolean isLeader() {
        return node.status().role() == Role.LEADING;
    }

    @Override
    public @Nullable String notReadyReason() {
        NodeStatus status = node.status();
        if (status.ready()) {
            return null;
        }
        return status.roleChanges().stream()
                .filter(change -> change.reason() == Reason.REFUSED_BY_LEADER)
                .reduce((_, later) -> later)
                .map(refusal -> status.notReadyReason() + ". Its last rejection was: " + refusal.detail())
                .orElseGet(status::notReadyReason);
    }

    @Override
    public long position() {
        return node.status().appliedZxid().value();
    }

    @Override
    public long observerMessages() {
        return messages.messages();
    }

    @Override
    public void write(byte[] payload, Reply reply) {
        if (orders != null) {
            // Only the failover row needs the epoch of a write.
            reply.completeWith(orders.propose(Orders.ORDER), 0);
            return;
        } else if (payloads != null) {
            reply.completeWith(payloads.propose(payload), 0);
            return;
        }
        var _ = node.propose(payload).whenComplete((applied, failure) -> {
            if (failure == null) {
                reply.succeeded(applied.zxid().epoch());
            } else {
                reply.failed(failure);
            }
        });
    }

    @Override
    public void readLocal(Reply reply) {
        reply.completeWith(node.readLocal(counter::writes), 0);
    }

    @Override
    public void readLinearizable(Reply reply) {
        reply.completeWith(payloads == null ? node.read(counter::writes) : payloads.read(PayloadCounter::count), 0);
    }

    @Override
    public void fillSeats(int count) throws Exception {
        Objects.requireNonNull(seats).fill(count);
    }

    @Override
    public Bookings.Client openSeats(Bookings.Load load) throws Exception {
        return Objects.requireNonNull(seats).open(load);
    }

    @Override
    public Hold takeLock(String name) throws Exception {
        return Waits.get(Objects.requireNonNull(recipes).lock(name).acquire());
    }

    @Override
    public void resizeState(int mebibytes) throws Exception {
        Waits.get(Objects.requireNonNull(payloads).propose(PayloadCounter.resize(mebibytes)));
    }

    @Override
    public List<Span> snapshots() {
        if (snapshots == null) {
            snapshots = new SnapshotTimes();
            node.addMetricsListener(snapshots);
        }
        return snapshots.finished();
    }

    @Override
    public List<FailoverStep> failoverSteps() {
        return node.status().failoverSteps();
    }
}
