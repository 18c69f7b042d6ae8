package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Coordination;
import io.zab.recipes.job.JobControl;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRunner;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.job.Schedule;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the examples in the page on jobs. */
@Timeout(120)
@ZabCluster(nodes = 1)
class JobsPageTest {
    private final List<Long> tokens = new CopyOnWriteArrayList<>();

    private void writeReport(Instant hour, long token) {
        assertThat(hour).isAfter(Instant.EPOCH);
        tokens.add(token);
    }

    @Test
    void triggeredJobRunsAndShowsItsNextTime(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);

        Schedule hourly = Schedule.every(Duration.ofHours(1));
        JobRunner runner = zab.job("report", hourly).run(run -> writeReport(run.scheduledTime(), run.token()));

        JobControl report = zab.jobControl("report");
        report.pause().get(); // until resume(), also across restarts
        report.trigger().get(); // one extra run, even while paused
        report.resume().get();
        JobStatus status = report.status().get().orElseThrow();

        assertThat(status.isPaused()).isFalse();
        cluster.await(() -> !tokens.isEmpty()
                && report.status().get().orElseThrow().nextTime().isPresent());
        runner.close();
        assertThat(report.status().get().orElseThrow().lastSuccessTime()).isPresent();
    }

    @Test
    void jobWithOptionsRuns(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        Schedule hourly = Schedule.every(Duration.ofHours(1));

        JobOptions options = JobOptions.defaults().catchUp(24).retriesAfterCrash(2);
        zab.job("report", hourly, options).run(run -> writeReport(run.scheduledTime(), run.token()));

        zab.jobControl("report").trigger().get();
        cluster.await(() -> !tokens.isEmpty());
        assertThat(tokens.get(0)).isPositive();
    }
}
