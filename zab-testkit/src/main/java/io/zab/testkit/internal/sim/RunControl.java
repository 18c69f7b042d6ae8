package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.PeerSettings;
import io.zab.testkit.sim.Fault;

/** What a {@link Workload} may see and do outside the simulated processes. Times are virtual nanoseconds. */
public final class RunControl {
    private final SimCluster simulation;
    private final Options options;
    private final Faults faults;

    RunControl(SimCluster simulation, Options options, Faults faults) {
        this.simulation = simulation;
        this.options = options;
        this.faults = faults;
    }

    /** Returns the virtual time. */
    public long now() {
        return simulation.now();
    }

    /** Runs the action later, regardless of faults. */
    public void after(long nanos, Runnable action) {
        simulation.after(nanos, action);
    }

    /** Injects no new faults for the given time. Existing ones, such as partitions, remain. */
    public void suspendFaults(long nanos) {
        faults.suppressAll(nanos);
    }

    /** Closes or kills the peer's process, if it has one. A new process starts soon afterwards. */
    public void restart(int peer, boolean gracefully) {
        SimProcess process = simulation.process(peer);
        if (process != null && gracefully) {
            process.leave();
        } else if (process != null) {
            simulation.machines().killIfRunning(process, false);
        }
    }

    /** Cuts the peer's power until the cluster is healed. */
    public void powerOff(int peer) {
        simulation.machines().killForEver(peer, true);
    }

    /** Completes no operation on the peer's disk for this time. */
    public void stallDisk(int peer, long nanos) {
        simulation.machines().stallDisk(peer, nanos);
    }

    /** Gives each link of the peer this additional latency and this bandwidth, in both directions. */
    public void shapeLinks(int peer, long latencyNanos, long bytesPerSecond) {
        for (int other = 1; other <= options.peers; other++) {
            if (other != peer) {
                simulation.network().shape(peer, other, latencyNanos, bytesPerSecond);
                simulation.network().shape(other, peer, latencyNanos, bytesPerSecond);
            }
        }
    }

    /** Drops all that one peer sends to another, until the cluster is healed. */
    public void blockLink(int from, int to) {
        simulation.network().block(from, to, true);
    }

    /** Asks the peer's process, if it has one, to transfer leadership to the target. */
    public void transferLeadership(int peer, int target) {
        SimProcess process = simulation.process(peer);
        if (process != null) {
            process.clients().transfer(PeerId.of(target));
        }
    }

    /** Whether the peer has a process that is ready. */
    public boolean isReady(int peer) {
        SimProcess process = simulation.process(peer);
        return process != null && process.status().ready();
    }

    /** Returns the cluster size. */
    public int peers() {
        return options.peers;
    }

    /** Returns the timeouts of all peers. */
    public PeerSettings.Timings timings() {
        return options.timings;
    }

    /** Returns how far a clock's rate may differ from virtual time without a {@link Fault#CLOCK}, in permille. */
    public int clockDriftPermille() {
        return options.clockDrift;
    }

    /** Whether a {@link Fault#CLOCK} has been injected so far. */
    public boolean hadClockFault() {
        return simulation.coverage().count(Fault.CLOCK) > 0;
    }

    /** Returns the zxid of the last committed record of any kind. */
    public Zxid committed() {
        return simulation.model().committed().last();
    }

    /** Adds a trace line in the peer's column, or in none if {@code peer} is 0. */
    public void note(int peer, String verb, String detail) {
        simulation.note(peer, verb, detail, detail.hashCode());
    }
}
