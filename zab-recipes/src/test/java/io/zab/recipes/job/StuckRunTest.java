package io.zab.recipes.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NotAppliedException;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.process.job.LocalRunner;
import io.zab.recipes.job.JobStatus.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Ends runs whose tasks ignore their interrupts, by the maximum run time and by force. */
class StuckRunTest {
    private static final Schedule TEN_SECONDS = Schedule.every(Duration.ofSeconds(10));
    private static final JobOptions UNLIMITED = JobOptions.defaults();
    private static final JobOptions LIMITED = UNLIMITED.maxRunTime(Duration.ofSeconds(5));

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ScriptedJob job = new ScriptedJob(cluster);
    private LocalRunner runner;

    private JobRun hangOnNode2(JobOptions options) {
        job.returnsAtOnce = false;
        runner = job.deploy(2, TEN_SECONDS, options);
        job.advanceTo(11);
        return job.last().run();
    }

    @Test
    void runIsLostAtItsMaximumTimeAndItsLateReturnDoesNotEndTheNextRun() {
        JobRun stuck = hangOnNode2(LIMITED);
        CompletableFuture<Void> loss = stuck.hold().lost();
        job.advanceTo(14);
        assertThat(stuck.isValid()).isTrue();
        job.advanceTo(21);
        assertThat(loss).isDone();
        assertThat(job.interrupts).isEqualTo(1);
        assertThat(job.seconds()).containsExactly(10L, 20L);

        job.starts.get(0).end().accept(null);

        assertThat(job.status().lastRun().orElseThrow().outcome()).contains(Outcome.INTERRUPTED);
        assertThat(job.status().currentRun()).isPresent();
        assertThat(job.last().run().isValid()).isTrue();
    }

    @Test
    void runThatEndsInTimeIsNotInterruptedLater() {
        job.deploy(2, TEN_SECONDS, LIMITED);
        job.advanceTo(29);

        assertThat(job.interrupts).isZero();
        assertThat(job.status().runs(Outcome.SUCCEEDED)).isEqualTo(2);
    }

    @Test
    void runIsInvalidAtItsMaximumTimeBeforeAnyAlarmFires() {
        JobRun stuck = hangOnNode2(UNLIMITED.maxRunTime(Duration.ofMillis(1500)));
        cluster.jump(Duration.ofSeconds(1));
        assertThat(stuck.isValid()).isFalse();

        job.last().end().accept(null);
        cluster.run();
        assertThat(job.status().runs(Outcome.INTERRUPTED)).isEqualTo(1);
    }

    @Test
    void runnerStandsByWhileEightTasksHang() {
        hangOnNode2(LIMITED);
        job.advanceTo(115);
        assertThat(job.starts).hasSize(8);

        job.starts.get(0).end().accept(null);
        job.advanceTo(116);
        assertThat(job.seconds()).endsWith(80L, 110L);
    }

    @Test
    void runnerRejoinsAfterALostSessionAtTheMaximumRunTime() {
        hangOnNode2(UNLIMITED.maxRunTime(Duration.ofSeconds(15)));
        cluster.node(2).connected = false;
        job.advanceTo(19);
        cluster.node(2).connected = true;
        job.advanceTo(29);

        assertThat(job.seconds()).containsExactly(10L, 20L);
    }

    @Test
    void forcedReleaseEndsOnlyTheRunWithThatToken() {
        JobRun stuck = hangOnNode2(UNLIMITED);
        long bytes = cluster.usedBytes();
        assertThat(cluster.await(job.control().forceRelease(stuck.token() + 1))).isFalse();
        assertThat(stuck.isValid()).isTrue();

        CompletableFuture<Boolean> released = job.control().forceRelease(stuck.token());
        cluster.run();
        assertThat(stuck.isValid()).isFalse();
        assertThat(job.interrupts).isEqualTo(1);
        assertThat(cluster.await(released)).isTrue();
        assertThat(job.status().runs(Outcome.INTERRUPTED)).isEqualTo(1);
        assertThat(cluster.usedBytes()).isEqualTo(bytes);

        job.advanceTo(21);
        assertThat(cluster.await(job.control().forceRelease(stuck.token()))).isFalse();
        assertThat(job.seconds()).containsExactly(10L, 20L);
        assertThat(job.last().run().isValid()).isTrue();
    }

    @Test
    void forcedReleaseWaitsForTheLeaseOfANodeThatDoesNotAnswer() {
        JobRun stuck = hangOnNode2(UNLIMITED);
        cluster.node(2).stalled = true;

        assertThat(cluster.await(job.control().forceRelease(stuck.token()))).isTrue();
        assertThat(stuck.isValid()).isFalse();
    }

    @Test
    void revocationThatArrivesInASnapshotInvalidatesTheRun() throws IOException {
        JobRun stuck = hangOnNode2(UNLIMITED);
        cluster.node(2).stalled = true;
        CompletableFuture<Boolean> released = job.control().forceRelease(stuck.token());
        cluster.run();
        assertThat(stuck.isValid()).isTrue();

        cluster.node(2).catchUpBySnapshot();

        assertThat(stuck.isValid()).isFalse();
        assertThat(cluster.await(released)).isTrue();
    }

    @Test
    void forcedReleaseLetsAStoppedRunnerLeave() {
        JobRun stuck = hangOnNode2(UNLIMITED);
        cluster.await(runner.stop());

        assertThat(cluster.await(job.control().forceRelease(stuck.token()))).isTrue();
        assertThat(job.status().nodes()).isEmpty();
    }

    @Test
    void unknownJobAndTooShortRunTimeAreRejected() {
        assertThatThrownBy(() -> cluster.await(job.control().forceRelease(1)))
                .hasCauseInstanceOf(NotAppliedException.class);
        assertThatThrownBy(() -> UNLIMITED.maxRunTime(Duration.ZERO)).hasMessageContaining("maxRunTime is PT0S");
    }
}
