package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.protocol.Outcome;
import io.zab.protocol.PeerStatus;
import io.zab.testkit.internal.invariant.cluster.Predicates;
import io.zab.testkit.sim.Fault;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * What a simulated process offers its {@link ProcessClient}: a clock, timers, proposals and linearizable reads. Once
 * the workload {@linkplain Workload#isSettled() has settled}, timers, proposals and reads are ignored, so that the
 * liveness checks see an idle cluster.
 */
public final class ProcessHost {
    /** About 13 days, which no run reaches. */
    private static final long WAIT_MAX_NANOS = 1L << 50;

    private final SimCluster simulation;
    private final SimProcess process;
    private final ProcessClient client;
    private long ledEpoch;
    private long lastRoundAt;

    ProcessHost(SimCluster simulation, SimProcess process, ProcessClient client) {
        this.simulation = simulation;
        this.process = process;
        this.client = client;
    }

    /** Returns the id of this process's peer. */
    public PeerId peer() {
        return PeerId.of(process.id());
    }

    /** Whether the process has ended. */
    public boolean isDead() {
        return process.dead();
    }

    /** Returns the epoch in which the process is ready, or 0 while it is not. */
    public long readyEpoch() {
        PeerStatus status = process.status();
        return status.ready() ? status.epoch() : 0;
    }

    /** Returns the machine's monotonic clock, which drifts and is subject to {@link Fault#CLOCK}. */
    public long clock() {
        return process.clock();
    }

    /** Runs the action after this time on the machine's clock. A pause delays it, and the process's end cancels it. */
    public void after(long nanos, Runnable action) {
        long delay = simulation.machines().clock(process.id()).virtualNanosFor(Math.min(nanos, WAIT_MAX_NANOS)) + 1;
        simulation.after(delay, () -> {
            if (!simulation.isSettled()) {
                simulation.whenRunnable(process, Environment.Work.TICK, action);
            }
        });
    }

    /**
     * Proposes a request. The simulator prepends an eight-byte request number to the payload.
     *
     * @param applied runs on the apply thread, directly after this process has applied the request
     * @param failed runs on the protocol thread if the request gets any other outcome
     */
    public void propose(byte[] payload, long waitNanos, Runnable applied, Consumer<Outcome> failed) {
        if (!simulation.isSettled()) {
            SimClients clients = process.clients();
            long number = Predicates.request(process.id(), process.incarnation(), clients.submitted());
            ByteBuffer numbered = ByteBuffer.allocate(Long.BYTES + payload.length)
                    .putLong(number)
                    .put(payload);
            clients.submit(numbered.flip(), number, deadline(waitNanos), _ -> applied.run())
                    .onFailure(failed);
        }
    }

    /**
     * Starts a linearizable read.
     *
     * @param reached runs on the apply thread once the state is recent enough
     * @param failed runs on the protocol thread if the deadline passes or the process closes first
     */
    public void read(long waitNanos, Runnable reached, Consumer<Outcome.Cause> failed) {
        if (!simulation.isSettled()) {
            process.clients()
                    .read(0, null, deadline(waitNanos), _ -> reached.run())
                    .onFailure(failed);
        }
    }

    /** Like {@link #read}, for a {@link io.zab.MountHost#leaseBarrier}. {@code reached} gets the position that it has waited for. */
    public void renew(long leaseNanos, Consumer<Zxid> reached, Consumer<Outcome.Cause> failed) {
        if (!simulation.isSettled()) {
            SimRead read = process.clients().read(0, null, deadline(leaseNanos), reached);
            read.renewal = true;
            process.lag.setLease(leaseNanos);
            read.onFailure(failed);
        }
    }

    /** See {@link io.zab.MountHost#leaseIndex}. */
    public Zxid leaseIndex() {
        return process.leaseIndex;
    }

    /** Adds this much work to the apply thread. Later batches and reads wait for it. */
    public void occupyApplyThread(long nanos) {
        simulation.machines().occupyApply(process.id(), nanos);
    }

    private long deadline(long waitNanos) {
        return clock() + Math.min(waitNanos, WAIT_MAX_NANOS);
    }

    /** Whether this process has a link to the peer and has heard from it within the given time. */
    public boolean hasHeardFrom(int peer, long withinNanos) {
        List<PeerStatus.Other> others = new ArrayList<>(process.status().peers());
        others.addAll(process.observers());
        for (PeerStatus.Other other : others) {
            if (other.peer().value() == peer) {
                return other.connected() && other.silentNanos() + (clock() - lastRoundAt) < withinNanos;
            }
        }
        return false;
    }

    // ---- Events of the process

    /** Reports a change of leadership by the same rule as the runtime. */
    void afterRound(boolean established) {
        lastRoundAt = clock();
        long epoch = 0;
        if (established) {
            PeerStatus status = process.status();
            epoch = status.ready() && status.role() == Role.LEADING ? status.epoch() : 0;
        }
        if (epoch != ledEpoch && ledEpoch != 0) {
            client.onNotLeading();
        }
        if (epoch != ledEpoch && epoch != 0) {
            client.onLeading(epoch);
        }
        ledEpoch = epoch;
    }

    /** Stands in for the leader's note, which the simulated network does not carry. It serves only liveness. */
    void reportApplied(PeerId to, Zxid position) {
        SimProcess follower = simulation.process(to.value());
        if (follower != null) {
            follower.leases.onLeaderApplied(position);
        }
    }

    /** Like {@link #reportApplied}, for a lagging leader's question. */
    void reportLag(PeerId to, Zxid position) {
        SimProcess follower = simulation.process(to.value());
        if (follower != null) {
            follower.onLeaderLags(process, position);
        }
    }

    ProcessClient client() {
        return client;
    }
}
