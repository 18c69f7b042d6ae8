package io.zab.recipes.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.process.job.TaskStarter.NotLaunchedException;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnlaunchedRunTest {
    private static final Schedule SCHEDULE = Schedule.every(Duration.ofSeconds(20));
    private static final JobOptions DEFAULTS = JobOptions.defaults();

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ScriptedJob job = new ScriptedJob(cluster);

    /** Node 2 wins the occurrence at second 20 without learning of it. */
    private void winUnseen(JobOptions options) {
        job.deploy(2, SCHEDULE, options);
        job.advanceTo(19);
        cluster.node(2).stalled = true;
        job.advanceTo(20);
        assertThat(job.status().currentRun()).isPresent();
        job.deploy(3, SCHEDULE, options);
    }

    private void cutOffUntil(long second) throws IOException {
        cluster.node(2).connected = false;
        job.advanceTo(second);
        cluster.node(2).connected = true;
        cluster.node(2).catchUpBySnapshot();
        job.advanceTo(second + 5);
        assertThat(cluster.node(2).snapshot()).isEqualTo(cluster.node(1).snapshot());
    }

    @ParameterizedTest
    @CsvSource({"23,0", "30,0", "23,1", "30,1"})
    void occurrenceClaimedByANodeThatHasGivenUpRunsOnce(int healedAt, int retries) throws IOException {
        winUnseen(DEFAULTS.retriesAfterCrash(retries));
        cutOffUntil(healedAt);
        assertThat(job.seconds()).containsExactly(20L);
    }

    @Test
    void runGivenBackAfterALaterRunStartsWithinCatchUp() throws IOException {
        winUnseen(DEFAULTS.catchUp(2));
        cutOffUntil(45);
        assertThat(job.seconds()).containsExactly(40L, 20L);
    }

    @Test
    void runGivenBackBeyondCatchUpIsSkipped() throws IOException {
        winUnseen(DEFAULTS);
        cutOffUntil(45);
        job.advanceTo(61);
        assertThat(job.seconds()).containsExactly(40L, 60L);
    }

    @Test
    void runGivenBackBeyondStartWithinIsSkipped() throws IOException {
        winUnseen(DEFAULTS.startWithin(Duration.ofSeconds(5)));
        cutOffUntil(30);
        job.advanceTo(41);
        assertThat(job.seconds()).containsExactly(40L);
    }

    @Test
    void runWhoseClaimWaitsInABacklogBeyondStartWithinIsSkipped() {
        winUnseen(DEFAULTS.startWithin(Duration.ofSeconds(5)));
        for (int second = 21; second <= 30; second++) {
            cluster.node(2).completeReads();
            job.advanceTo(second);
        }
        job.returnsAtOnce = false;
        cluster.node(2).stalled = false;
        cluster.run();
        assertThat(job.last().run().isValid()).isFalse();
        job.last().end().accept(new NotLaunchedException("the run was no longer valid"));
        job.starts.clear();
        job.advanceTo(41);
        assertThat(job.seconds()).containsExactly(40L);
    }

    @Test
    void closingNodeGivesBackTheRunThatItWasClaiming() {
        winUnseen(DEFAULTS);
        cluster.zab(2).process().close("the node is closed");
        job.advanceTo(25);
        assertThat(job.seconds()).containsExactly(20L);
        assertThat(job.status().runs(JobStatus.Outcome.INTERRUPTED)).isZero();
    }

    @Test
    void triggeredRunWhoseTaskWasNotCalledStartsAgainDespiteAPause() {
        job.returnsAtOnce = false;
        job.deploy(1, SCHEDULE, DEFAULTS);
        cluster.await(job.control().pause());
        cluster.await(job.control().trigger());
        job.advanceTo(2);
        job.last().end().accept(new NotLaunchedException("no thread"));
        job.advanceTo(5);
        assertThat(job.starts)
                .hasSize(2)
                .allMatch(start -> start.run().isTriggered() && start.run().attempt() == 1);
    }

    @Test
    void launchedRunIsNotGivenBackWhenTheResultOfItsStartWasLost() throws IOException {
        job.returnsAtOnce = false;
        winUnseen(DEFAULTS);
        cluster.node(2).catchUpBySnapshot();
        assertThat(job.seconds()).containsExactly(20L);
        cutOffUntil(30);
        assertThat(job.seconds()).containsExactly(20L);
    }
}
