package io.zab.testkit.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.protocol.Mark;
import io.zab.testkit.TestSize;
import io.zab.testkit.internal.cli.Simulate;
import io.zab.testkit.internal.run.Failure;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.Worlds;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests runs that end with a {@link PacingCheck}. */
class PacingRunsTest {
    private static final Worlds WITHOUT_WAIT = (plan, trace, kept) -> new SimCluster(
            Options.forPacing(plan.seed(), plan.reduction()).withoutWait(), Workload.REGISTERS, trace, kept);

    private final Coverage coverage = new Coverage();

    private List<String> failures(Worlds worlds, long seeds) {
        return LongStream.rangeClosed(1, seeds)
                .parallel()
                .mapToObj(seed -> {
                    Plan plan = Plan.of(seed);
                    SimCluster simulation = worlds.make(plan, null, 1);
                    Failure failure = Failure.of(simulation, plan);
                    coverage.add(simulation.coverage());
                    return failure;
                })
                .filter(Objects::nonNull)
                .map(failure -> failure.message() + "\n" + Simulate.replay(failure.exactly()) + " --pacing")
                .toList();
    }

    @Test
    @Tag("integration")
    void aFewRunsEndTheWaitBeforeAWriteFails() {
        assertThat(failures(Worlds.PACING, 6)).isEmpty();
        assertThat(coverage.runs(Mark.WAIT_ENDED_FOR_A_PRESSING_WRITE)).isPositive();
    }

    @Test
    @Tag("long")
    void everyLoadSucceedsWithoutTheWaitAndWithIt() {
        int seeds = TestSize.of(20, 500);

        assertThat(failures(WITHOUT_WAIT, seeds)).as("without the wait").isEmpty();
        assertThat(failures(Worlds.PACING, seeds)).isEmpty();
        assertThat(coverage.runs(Mark.WAIT_ENDED_FOR_A_PRESSING_WRITE)).isGreaterThan(seeds / 5);
    }
}
