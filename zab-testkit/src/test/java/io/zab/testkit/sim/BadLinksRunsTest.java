package io.zab.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.protocol.Mark;
import io.zab.testkit.Simulate;
import io.zab.testkit.TestSize;
import io.zab.testkit.run.Failure;
import io.zab.testkit.run.Plan;
import io.zab.testkit.run.Worlds;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests runs that end with a {@link LastingLinkFault}. */
class BadLinksRunsTest {
    private final Coverage coverage = new Coverage();

    private List<String> failures(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .parallel()
                .mapToObj(seed -> {
                    Plan plan = Plan.of(seed);
                    Simulation simulation = Worlds.BAD_LINKS.make(plan, null, 1);
                    Failure failure = Failure.of(simulation, plan);
                    coverage.add(simulation.coverage());
                    return failure;
                })
                .filter(Objects::nonNull)
                .map(failure -> failure.message() + "\n" + Simulate.replay(failure.exactly()) + " --bad-links")
                .toList();
    }

    @Test
    void aFewRunsMoveTheLeadershipAndKeepAllInvariants() {
        assertThat(failures(1, 4)).isEmpty();
        assertThat(coverage.runs(Mark.HANDED_OVER_FOR_POOR_LINKS)).isPositive();
    }

    @Test
    @Tag("long")
    void mostRunsMoveTheLeadershipAndAllKeepTheInvariants() {
        int seeds = TestSize.of(150, 2000);

        assertThat(failures(1, seeds)).isEmpty();
        assertThat(coverage.runs(Mark.HANDED_OVER_FOR_POOR_LINKS)).isGreaterThan(seeds / 2);
    }
}
