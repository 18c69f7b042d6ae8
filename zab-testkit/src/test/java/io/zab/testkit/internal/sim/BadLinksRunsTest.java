package io.zab.testkit.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.protocol.Mark;
import io.zab.testkit.TestSize;
import io.zab.testkit.internal.cli.Simulate;
import io.zab.testkit.internal.run.Failure;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.Worlds;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests runs that end with a {@link LastingLinkFault}. */
class BadLinksRunsTest {
    private final Coverage coverage = new Coverage();

    private List<String> failures(Worlds worlds, String options, long seeds) {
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
                .map(failure -> failure.message() + "\n" + Simulate.replay(failure.exactly()) + " " + options)
                .toList();
    }

    @Test
    void aFewRunsMoveTheLeadershipAndKeepAllInvariants() {
        assertThat(failures(Worlds.BAD_LINKS, "--bad-links", 4)).isEmpty();
        assertThat(coverage.runs(Mark.HANDED_OVER_FOR_POOR_LINKS)).isPositive();
    }

    @Test
    @Tag("long")
    void mostRunsMoveTheLeadershipAndAllKeepTheInvariants() {
        int seeds = TestSize.of(150, 2000);

        assertThat(failures(Worlds.BAD_LINKS, "--bad-links", seeds)).isEmpty();
        assertThat(coverage.runs(Mark.HANDED_OVER_FOR_POOR_LINKS)).isGreaterThan(seeds / 2);
    }

    @Test
    @Tag("long")
    void leadersGiveWayInRunsWithVoterChangesAndObservers() {
        int seeds = TestSize.of(30, 500);

        assertThat(failures(Worlds.BAD_LINKS_WITH_MEMBERSHIP, "--bad-links --membership", seeds))
                .isEmpty();
        assertThat(coverage.runs(Mark.HANDED_OVER_FOR_POOR_LINKS)).isGreaterThan(seeds / 4);
        assertThat(coverage.count(MembershipEvent.LEADER_REMOVED)).isPositive();
    }

    @Test
    @Tag("long")
    void leadersGiveWayInRunsWithDatabases() {
        int seeds = TestSize.of(30, 500);

        assertThat(failures(Worlds.BAD_LINKS_ON_DISK, "--bad-links --on-disk", seeds))
                .isEmpty();
        assertThat(coverage.runs(Mark.HANDED_OVER_FOR_POOR_LINKS)).isGreaterThan(seeds / 4);
        assertThat(Arrays.stream(DatabaseEvent.values())
                        .mapToLong(coverage::count)
                        .sum())
                .isPositive();
    }
}
