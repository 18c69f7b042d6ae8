package io.zab.testkit.internal.sim;

import io.zab.concurrent.StallClock;
import io.zab.protocol.PeerSettings;
import io.zab.testkit.internal.invariant.peer.WatchedPeer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Reports in each round what the runtime reports about a state machine: that it is stalled, is out of service, has
 * differing rows or cannot export. Only the reports are simulated, so the state itself stays correct. Those that no
 * fault causes end when the faults do, because a healed cluster must keep its leader. It also passes on the reports of
 * {@link LostFilesFault}.
 */
final class SimHealth {
    private final SimCluster simulation;
    private final StallClock stall;
    private final boolean outOfServiceWhileSlow;
    private final boolean rowsDifferUnderFaults;
    private final boolean lacksExportSpaceUnderFaults;
    private @Nullable String exportFailure;
    private boolean outOfService;
    private boolean hadReasonToGiveWay;

    SimHealth(SimCluster simulation, PeerSettings.Timings timings, boolean hasDatabase, RandomGenerator random) {
        this.simulation = simulation;
        this.stall = new StallClock(
                timings.applyStall().toNanos(), timings.heartbeat().toNanos());
        this.outOfServiceWhileSlow = random.nextBoolean();
        this.rowsDifferUnderFaults = hasDatabase && random.nextInt(5) == 0;
        this.lacksExportSpaceUnderFaults = hasDatabase && random.nextInt(10) == 0;
    }

    /** Records why the last export failed, or null if it did not. */
    void setExportFailure(@Nullable String failure) {
        exportFailure = failure;
    }

    void beforeInputs(SimProcess process, WatchedPeer watched) {
        outOfService = outOfServiceWhileSlow && simulation.applyStallNanos(process) > 0;
        watched.peer().setOutOfService(outOfService);
        watched.refuseWritesTo(simulation.refusedLeaders());
    }

    void afterInputs(SimProcess process, WatchedPeer watched, SimApplyThread apply) {
        boolean blocked = apply.isApplying() && simulation.applyStallNanos(process) > 0;
        stall.advance(blocked, apply.position().value(), process.clock());
        watched.applyStalled(outOfService ? Long.MAX_VALUE : stall.nanos());

        boolean rowsDiffer = rowsDifferUnderFaults && simulation.faultsAreOn();
        String exportProblem = lacksExportSpaceUnderFaults && simulation.faultsAreOn()
                ? "the disk has no space for a copy"
                : exportFailure;
        watched.setRowsDiffer(rowsDiffer);
        watched.exportBlocked(exportProblem);
        hadReasonToGiveWay |= outOfService || stall.isStalled() || rowsDiffer || exportProblem != null;
    }

    /** Whether any report so far could have started a leadership transfer. */
    boolean hadReasonToGiveWay() {
        return hadReasonToGiveWay;
    }
}
