package io.zab.recipes.internal.state.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.MountHost;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.StartedOccurrences;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.job.JobStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends the commands that a correct runner would not, so that the state machine's own checks decide. */
class JobStateTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final JobState state = cluster.node(1).recipes.parts().jobs();
    private ClaimId runner;

    @BeforeEach
    void join() {
        cluster.await(cluster.zab(1).lock("opens a session").acquire());
        runner = new ClaimId(cluster.zab(1).process().session().id(), 100);
        assertThat(apply(new JobCommand.Join(runner, "job", "schedule"))).isEqualTo(true);
    }

    private Object apply(JobCommand command) {
        CompletableFuture<Object> applied = new CompletableFuture<>();
        cluster.node(1)
                .propose(
                        Records.encode(command),
                        MountHost.Lane.DIRECT,
                        RecipeHost.NEVER,
                        (result, _) -> applied.complete(result));
        return cluster.await(applied);
    }

    private Object start(long occurrence) {
        return apply(new JobCommand.Start(
                runner, state.job("job").revision(), JobCommand.Cause.SCHEDULE, occurrence, occurrence, JobRow.NEVER));
    }

    @Test
    void occurrenceThatHasStartedCannotStartAgain() {
        assertThat(start(10)).isEqualTo(true);
        apply(new JobCommand.Finish(runner, state.job("job").current().token(), 11, JobStatus.Outcome.SUCCEEDED, ""));

        assertThat(start(10)).isEqualTo(false);
        assertThat(start(9)).isEqualTo(true);
    }

    @Test
    void noRunStartsWhileOneIsInProgress() {
        assertThat(start(10)).isEqualTo(true);
        assertThat(start(20)).isEqualTo(false);
    }

    @Test
    void fewSpansCoverEveryOccurrenceInAnyOrder() {
        Random random = new Random(1);
        StartedOccurrences started = StartedOccurrences.NONE;
        List<Long> occurrences = new ArrayList<>();
        for (int step = 1; step <= 500; step++) {
            long occurrence = random.nextInt(3) * 1_000_000_000L + random.nextInt(step * 100);
            if (started.covering(occurrence) == null) {
                started = started.with(occurrence);
                occurrences.add(occurrence);
            }
            assertThat(occurrences.stream().map(started::covering)).doesNotContainNull();
        }
        assertThat(started.spans()).hasSize(StartedOccurrences.SPANS_MAX);
    }

    @Test
    void gapBetweenTwoFutureSpansStaysOpen() {
        long minute = 60_000;
        StartedOccurrences started = StartedOccurrences.NONE.with(540 * minute).with(600 * minute);
        for (long time = 61 * minute; time < 700 * minute; time += minute) {
            boolean ranEarly = time == 540 * minute || time == 600 * minute;
            assertThat(started.covering(time) != null)
                    .as("minute %d", time / minute)
                    .isEqualTo(ranEarly);
            started = ranEarly ? started : started.with(time);
        }
    }

    @Test
    void revokedRunBlocksTheNextUntilItsTimerFiresAndLeavesNothingBehind() {
        long bytes = cluster.usedBytes();
        start(10);
        long token = state.job("job").current().token();
        assertThat(apply(new JobCommand.Revoke("job", token + 1))).isEqualTo(false);
        assertThat(apply(new JobCommand.Revoke("other", token))).isEqualTo(false);

        assertThat(apply(new JobCommand.Revoke("job", token))).isEqualTo(true);
        cluster.advance(ScriptedCluster.LEASE);
        assertThat(start(20)).isEqualTo(false);
        assertThat(apply(new JobCommand.Revoke("job", token))).isEqualTo(true);
        cluster.advance(ScriptedCluster.LEASE.dividedBy(2));

        assertThat(state.job("job").past().outcome()).isEqualTo(JobStatus.Outcome.INTERRUPTED);
        assertThat(apply(new JobCommand.Revoke("job", 0))).isEqualTo(false);
        assertThat(cluster.usedBytes()).isEqualTo(bytes);
        assertThat(start(20)).isEqualTo(true);
    }
}
