package io.zab.testkit.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.protocol.Mark;
import io.zab.testkit.TestSize;
import io.zab.testkit.internal.cli.Simulate;
import io.zab.testkit.internal.run.Failure;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.Worlds;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests runs in which nodes keep a database across restarts; see {@link SimDatabases}. */
class OnDiskRunsTest {
    private static final int EXTRA_SEEDS_MAX = 3000;

    private final Coverage coverage = new Coverage();

    private List<String> failures(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .parallel()
                .mapToObj(seed -> {
                    Plan plan = Plan.of(seed);
                    SimCluster simulation = Worlds.ON_DISK.make(plan, null, 1);
                    Failure failure = Failure.of(simulation, plan);
                    coverage.add(simulation.coverage());
                    return failure;
                })
                .filter(Objects::nonNull)
                .map(failure -> failure.message() + "\n" + Simulate.replay(failure.exactly()) + " --on-disk")
                .toList();
    }

    @Test
    void aFewRunsResumeTheirDatabasesAndKeepAllInvariants() {
        assertThat(failures(1, 12)).isEmpty();
        assertThat(coverage.count(DatabaseEvent.RESUMED_AHEAD)).isPositive();
    }

    @Test
    void corruptFormatByteDoesNotMakeASnapshotLookLikeACheckpoint() {
        assertThat(failures(345480574, 345480574)).isEmpty();
    }

    @Test
    void logKeptForAVoterNeverBeginsAtATruncatedRecord() {
        assertThat(failures(345481533, 345481533)).isEmpty();
    }

    @Test
    void prospectiveLeaderThatCannotExportMayGiveWayBeforeItsTimeout() {
        assertThat(failures(103, 103)).isEmpty();
    }

    @Test
    void prospectiveLeaderMayGiveWayToAVoterWhoseRemovalIsPending() {
        assertThat(failures(108, 108)).isEmpty();
    }

    @Test
    @Tag("long")
    void manyRunsReachEveryCaseAndKeepAllInvariants() {
        long seeds = TestSize.of(300, 3000);
        assertThat(failures(1, seeds)).isEmpty();
        // A code change alters the schedule, and few faults hit an export.
        for (long last = seeds;
                coverage.count(DatabaseEvent.EXPORT_FAILED) == 0 && last < seeds + EXTRA_SEEDS_MAX;
                last += 20) {
            assertThat(failures(last + 1, last + 20)).isEmpty();
        }
        assertThat(coverage.never())
                .doesNotContain(Mark.HANDED_OVER_FOR_A_BLOCKED_EXPORT, Mark.HANDED_OVER_FOR_DIFFERING_ROWS);
        // A refusal needs a rare corruption. WrongDatabaseTest covers the refusals.
        assertThat(EnumSet.complementOf(EnumSet.of(DatabaseEvent.REFUSED_AFTER_CORRUPTION)))
                .allMatch(event -> coverage.count(event) > 0);
    }
}
