package io.zab.recipes.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.process.RecipeProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Counts the work per job that thousands of jobs would multiply. */
class ManyJobsTest {
    private static final Schedule DAILY = Schedule.every(Duration.ofDays(1));

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ScriptedJob job = new ScriptedJob(cluster);
    private int scheduleCalls;

    private final Schedule counting = new Schedule() {
        @Override
        public Optional<Instant> next(Instant after) {
            scheduleCalls++;
            return DAILY.next(after);
        }

        @Override
        public String description() {
            return DAILY.description();
        }
    };

    @Test
    void measuringTheClocksAgainDoesNotConsultIdleJobs() {
        job.deployEverywhere(counting, JobOptions.defaults());
        job.advanceTo(2);
        int records = cluster.logSize();
        scheduleCalls = 0;

        cluster.node(2).skew = Duration.ofHours(1);
        job.advanceTo(10);

        assertThat(cluster.logSize()).isGreaterThan(records);
        assertThat(scheduleCalls).isZero();
    }

    @Test
    void callThatAwaitsAJoinContinuesWithoutPolling() {
        job.deploy(2, DAILY, JobOptions.defaults());
        var status = cluster.zab(2).jobControl(ScriptedJob.NAME).status();
        cluster.run();

        assertThat(status.getNow(Optional.empty())).isPresent();
    }

    @Test
    void threadOfARunStartsWithoutHoldingUpTheLog() {
        RecipeProcess process = cluster.zab(1).process();
        List<Boolean> underMonitor = new ArrayList<>();
        JobOptions options = JobOptions.defaults().threadFactory(task -> new Thread(task) {
            @Override
            public synchronized void start() {
                underMonitor.add(Thread.holdsLock(process));
            }
        });
        cluster.zab(1)
                .job("j", Schedule.fixedDelay(Duration.ofDays(1)), options)
                .run(_ -> {});
        job.advanceTo(1);

        assertThat(underMonitor).containsExactly(false);
    }

    @Test
    void sessionOutlastsDueAlarmsThatTakeLongerThanItsLease() {
        Hold hold = cluster.await(cluster.zab(2).lock("a").acquire());
        for (int i = 0; i < 10_000; i++) {
            cluster.zab(2).process().scheduler().after(0, () -> cluster.jump(Duration.ofMillis(1)));
        }
        cluster.advance(ScriptedCluster.LEASE.multipliedBy(2));

        assertThat(hold.isValid()).isTrue();
    }

    @Test
    void localStatusNeedsNoQuorum() {
        job.deploy(1, DAILY, JobOptions.defaults());
        cluster.run();
        cluster.node(1).connected = false;

        assertThat(job.control().localStatus().map(JobStatus::schedule)).contains(DAILY.description());
        assertThat(cluster.zab(1).jobControl("other").localStatus()).isEmpty();
    }
}
