package io.zab.recipes.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NodeClosedException;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.job.JobStatus.Outcome;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Jobs on real nodes and threads. */
@Timeout(120)
class JobTest {
    private static final Schedule OFTEN = Schedule.every(Duration.ofMillis(20));

    private static TestCluster<Coordination> start(int size) {
        return TestCluster.start(size, builder -> {
            Coordination zab =
                    Coordination.create(CoordinationOptions.defaults().lease(Duration.ofHours(1)));
            builder.mount(zab.mount());
            return zab;
        });
    }

    private static JobStatus status(Coordination zab) throws Exception {
        return zab.jobControl("job").status().get().orElseThrow();
    }

    @Test
    void runnerThatStartsWithoutAQuorumRunsOnceThereIsOne() {
        try (TestCluster<Coordination> cluster = start(3)) {
            List<Instant> times = new CopyOnWriteArrayList<>();
            cluster.ids().forEach(cluster::kill);
            for (int id : cluster.ids()) {
                cluster.start(id);
                cluster.get(id).job("job", OFTEN).run(run -> times.add(run.scheduledTime()));
            }

            cluster.await(() -> times.size() >= 10);
            assertThat(List.copyOf(times)).isSorted().doesNotHaveDuplicates();
        }
    }

    @Test
    void taskThatThrowsAnErrorDoesNotStopTheNextRun() throws Exception {
        try (TestCluster<Coordination> cluster = start(1)) {
            CountDownLatch first = new CountDownLatch(1);
            cluster.get(1).job("job", OFTEN).run(_ -> {
                if (first.getCount() > 0) {
                    first.countDown();
                    throw new StackOverflowError("expected by the test");
                }
            });

            cluster.await(() -> status(cluster.get(1)).runs(Outcome.SUCCEEDED) > 0);
            assertThat(status(cluster.get(1)).runs(Outcome.FAILED)).isEqualTo(1);
        }
    }

    @Test
    void taskMayCloseItsOwnRunner() throws Exception {
        try (TestCluster<Coordination> cluster = start(1)) {
            CompletableFuture<JobRunner> runner = new CompletableFuture<>();
            JobOptions patient = JobOptions.defaults().stopTimeout(Duration.ofDays(1));
            runner.complete(cluster.get(1)
                    .job("job", OFTEN, patient)
                    .run(_ -> runner.get().close()));

            cluster.await(() -> status(cluster.get(1)).nodes().isEmpty());
            assertThat(status(cluster.get(1)).runs(Outcome.SUCCEEDED)).isEqualTo(1);
        }
    }

    @Test
    void closeWaitsForTheRunInProgress() throws Exception {
        try (TestCluster<Coordination> cluster = start(1)) {
            CountDownLatch finish = new CountDownLatch(1);
            CountDownLatch running = new CountDownLatch(1);
            JobOptions patient = JobOptions.defaults().stopTimeout(Duration.ofDays(1));
            JobRunner runner = cluster.get(1).job("job", OFTEN, patient).run(_ -> {
                running.countDown();
                finish.await();
            });
            running.await();

            Thread closer = new Thread(runner::close);
            closer.start();
            cluster.await(
                    () -> closer.getState() == Thread.State.WAITING || closer.getState() == Thread.State.TIMED_WAITING);
            finish.countDown();
            closer.join();

            JobStatus status = cluster.get(1).overview().jobs().get(0);
            assertThat(status.lastRun().orElseThrow().outcome()).contains(Outcome.SUCCEEDED);
            assertThat(status.nodes()).isEmpty();
        }
    }

    @Test
    void closingTheNodeInterruptsTheRunAndEndsTheRunner() throws Exception {
        try (TestCluster<Coordination> cluster = start(1)) {
            CountDownLatch running = new CountDownLatch(1);
            CompletableFuture<Boolean> validAtInterrupt = new CompletableFuture<>();
            Job job = cluster.get(1).job("job", OFTEN);
            JobRunner runner = job.run(run -> {
                running.countDown();
                try {
                    new CountDownLatch(1).await();
                } finally {
                    validAtInterrupt.complete(run.isValid());
                }
            });
            running.await();

            cluster.stop(1);

            assertThat(validAtInterrupt.get()).isFalse();
            runner.stop().get();
            assertThatThrownBy(() -> job.run(_ -> {})).isInstanceOf(NodeClosedException.class);
        }
    }

    @Test
    void invalidPeriodsAndOptionsAreRejected() {
        for (Duration period : List.of(
                Duration.ZERO, Duration.ofSeconds(-1), Duration.ofNanos(1), Duration.ofSeconds(Long.MAX_VALUE))) {
            assertThatThrownBy(() -> Schedule.every(period))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("The period is " + period);
        }
        assertThatThrownBy(() -> JobOptions.defaults().catchUp(0)).hasMessage("catchUp is 0. Use 1 to 1000");
        assertThatThrownBy(() -> JobOptions.defaults().startWithin(Duration.ZERO))
                .hasMessage("startWithin is PT0S. Use 1 s to 365 days");
        assertThatThrownBy(() -> Coordination.create().job("", OFTEN)).hasMessageContaining("the name is empty");
    }
}
