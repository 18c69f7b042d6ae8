package io.zab.testkit.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.protocol.Mark;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.Worlds;
import io.zab.testkit.sim.Fault;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests runs in which a leader gives way because of its state machine; see {@link SimHealth}. */
class GivingWayRunsTest {
    private static final int SEEDS_MAX = 500;

    @Test
    @Tag("integration")
    void slowStateMachinesCauseTransfersForStallsAndSuspensions() {
        List<Mark> marks = List.of(Mark.HANDED_OVER_FOR_AN_APPLY_STALL, Mark.HANDED_OVER_WHILE_OUT_OF_SERVICE);
        String others = EnumSet.complementOf(EnumSet.of(Fault.SLOW_APPLY)).stream()
                .map(Fault::name)
                .collect(Collectors.joining(","));
        Coverage coverage = new Coverage();

        for (int seed = 1; seed <= SEEDS_MAX && marks.stream().anyMatch(mark -> coverage.count(mark) == 0); seed++) {
            SimCluster simulation =
                    Worlds.OWN.make(Plan.parse("--seed=" + seed + " --peers=3 --without=" + others), null, 1);
            simulation.run(Long.MAX_VALUE);
            coverage.add(simulation.coverage());
        }

        assertThat(coverage.never()).doesNotContainAnyElementsOf(marks);
    }

    /** The first leader's link to an outside peer stays cut, and its successor's link to that peer flaps. */
    @Test
    @Tag("integration")
    void successorMayGiveWayForItsOwnFaultyLink() {
        SimCluster simulation = Worlds.OWN.make(Plan.of(203526695122L), null, 1);

        simulation.run(Long.MAX_VALUE);

        assertThat(simulation.linkTransfers().since(0)).hasSize(2).allMatch(LinkTransfers.Transfer::hasCause);
    }
}
