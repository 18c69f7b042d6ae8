package io.zab.testkit.internal.run;

import io.zab.testkit.internal.sim.Options;
import io.zab.testkit.internal.sim.Setup;
import io.zab.testkit.internal.sim.SimCluster;
import io.zab.testkit.internal.sim.Workload;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/** Creates the simulation for a plan. Must be thread-safe. */
@FunctionalInterface
public interface Worlds {
    /** The default: the register workload with all faults. */
    Worlds OWN = (plan, trace, kept) -> new SimCluster(
            new Options(plan.seed(), plan.peers(), plan.steps(), plan.reduction(), Setup.DRAWN),
            Workload.REGISTERS,
            trace,
            kept);

    /** Like {@link #OWN}, but every seed uses the production timeouts. */
    Worlds DEFAULT_TIMEOUTS = (plan, trace, kept) -> new SimCluster(
            new Options(plan.seed(), plan.peers(), plan.steps(), plan.reduction(), Setup.DEFAULT_TIMEOUTS),
            Workload.REGISTERS,
            trace,
            kept);

    /** Like {@link #OWN}, but each run ends with a loss of quorum. */
    Worlds BEYOND_BUDGET = (plan, trace, kept) -> SimCluster.beyondBudget(
            new Options(plan.seed(), plan.peers(), plan.steps(), plan.reduction(), Setup.DRAWN), trace, kept);

    /** Like {@link #OWN}, but with voter changes, observers and mixed feature levels. */
    Worlds MEMBERSHIP = (plan, trace, kept) -> new SimCluster(
            Options.withMembership(plan.seed(), plan.peers(), plan.steps(), plan.reduction()),
            Workload.REGISTERS,
            trace,
            kept);

    /** Like {@link #OWN}, or in every third seed {@link #MEMBERSHIP}, but most nodes keep a database across restarts. */
    Worlds ON_DISK = (plan, trace, kept) -> new SimCluster(
            (plan.seed() % 3 == 0
                            ? Options.withMembership(plan.seed(), plan.peers(), plan.steps(), plan.reduction())
                            : new Options(plan.seed(), plan.peers(), plan.steps(), plan.reduction(), Setup.DRAWN))
                    .withDatabases(),
            Workload.REGISTERS,
            trace,
            kept);

    /** Like {@link #DEFAULT_TIMEOUTS}, but each run ends with a lasting fault of some links. */
    Worlds BAD_LINKS = (plan, trace, kept) -> new SimCluster(
            Options.withBadLinks(plan.seed(), plan.peers(), plan.steps(), plan.reduction()),
            Workload.REGISTERS,
            trace,
            kept);

    /** Like {@link #BAD_LINKS}, but with the voter changes and observers of {@link #MEMBERSHIP}. */
    Worlds BAD_LINKS_WITH_MEMBERSHIP = (plan, trace, kept) -> new SimCluster(
            Options.withBadLinks(plan.seed(), plan.peers(), plan.steps(), plan.reduction(), /* membership= */ true),
            Workload.REGISTERS,
            trace,
            kept);

    /** Like {@link #BAD_LINKS}, but with the databases of {@link #ON_DISK}, and its voter changes in every third seed. */
    Worlds BAD_LINKS_ON_DISK = (plan, trace, kept) -> new SimCluster(
            Options.withBadLinks(
                            plan.seed(),
                            plan.peers(),
                            plan.steps(),
                            plan.reduction(),
                            /* membership= */ plan.seed() % 3 == 0)
                    .withDatabases(),
            Workload.REGISTERS,
            trace,
            kept);

    /** Three voters and two observers without faults. Each run ends with a load that is too much for one slow node. */
    Worlds PACING = (plan, trace, kept) ->
            new SimCluster(Options.forPacing(plan.seed(), plan.reduction()), Workload.REGISTERS, trace, kept);

    /**
     * Creates a simulation without starting it.
     *
     * @param trace receives every event; may be null
     * @param kept the number of recent events to keep for reports
     */
    SimCluster make(Plan plan, @Nullable PrintStream trace, int kept);
}
