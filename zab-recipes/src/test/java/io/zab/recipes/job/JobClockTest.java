package io.zab.recipes.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.internal.ScriptedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobClockTest {
    private static final Schedule TEN_SECONDS = Schedule.every(Duration.ofSeconds(10));
    private static final Duration YEAR = Duration.ofDays(365);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ScriptedJob job = new ScriptedJob(cluster);

    private void setAllClocks(Duration skew) {
        List.of(1, 2, 3).forEach(node -> cluster.node(node).skew = skew);
    }

    private void assertAllOnTime() {
        assertThat(job.starts)
                .allSatisfy(start -> assertThat(start.at())
                        .isBetween(
                                start.run().scheduledTime(),
                                start.run().scheduledTime().plusMillis(200)));
    }

    @ParameterizedTest
    @CsvSource({"1, P365D", "1, -P365D", "2, P365D", "2, -P365D", "1, PT3S", "3, -PT3S"})
    void oneWrongClockHasNoEffectEvenOnTheOnlyRunner(int node, Duration skew) {
        cluster.node(node).skew = skew;
        job.deploy(node, TEN_SECONDS, JobOptions.defaults());
        job.advanceTo(25);
        cluster.node(node).skew = skew.negated();
        job.advanceTo(45);

        assertThat(job.seconds()).containsExactly(10L, 20L, 30L, 40L);
        assertAllOnTime();
    }

    @Test
    void leaderWhoseClockIsAheadStartsNothingEarlyWhileAVoterIsDown() {
        cluster.node(1).skew = YEAR;
        cluster.node(3).connected = false;
        job.deploy(1, TEN_SECONDS, JobOptions.defaults());
        job.advanceTo(25);

        assertThat(job.seconds()).containsExactly(10L, 20L);
        assertAllOnTime();
    }

    @Test
    void noOccurrenceStartsAgainAfterAllClocksAreSetBack() {
        job.deployEverywhere(TEN_SECONDS, JobOptions.defaults());
        job.advanceTo(35);
        setAllClocks(Duration.ofSeconds(-30));
        job.advanceTo(85);

        assertThat(job.seconds()).containsExactly(10L, 20L, 30L, 40L, 50L);
    }

    @Test
    void jobContinuesAfterAllClocksWereAYearAheadAndLaterSkipsWhatRanThen() {
        job.deployEverywhere(TEN_SECONDS, JobOptions.defaults());
        job.advanceTo(15);
        setAllClocks(YEAR);
        job.advanceTo(215);
        setAllClocks(Duration.ZERO);
        job.advanceTo(235);
        assertThat(job.seconds()).endsWith(YEAR.toSeconds() + 210, 220L, 230L);

        setAllClocks(YEAR.minusSeconds(50));
        job.advanceTo(275);
        assertThat(job.seconds()).doesNotHaveDuplicates().endsWith(YEAR.toSeconds() + 220);
    }

    @Test
    void runnerFollowsVotersWhoseClocksWereCorrectedOneByOne() {
        setAllClocks(YEAR);
        job.deployEverywhere(TEN_SECONDS, JobOptions.defaults());
        job.advanceTo(2);
        cluster.node(1).skew = Duration.ZERO;
        job.advanceTo(12);
        cluster.node(2).skew = Duration.ZERO;
        job.advanceTo(45);

        assertThat(job.seconds()).containsExactly(YEAR.toSeconds() + 10, 20L, 30L, 40L);
    }
}
