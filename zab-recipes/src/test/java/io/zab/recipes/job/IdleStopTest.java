package io.zab.recipes.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.QueueConsumer;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.WorkOptions;
import io.zab.recipes.work.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Without a quorum, background work delays a stop beyond a second only if it has a result to record. */
class IdleStopTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Schedule SCHEDULE = Schedule.every(Duration.ofSeconds(20));

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ScriptedJob job = new ScriptedJob(cluster);
    private final Engine zab = cluster.zab(2);
    private final WorkQueue<String> queue = zab.queue("mail", Codec.strings(), QueueOptions.defaults());
    private final WorkGroup group = zab.workGroup("shards", WorkOptions.defaults());
    private final List<Runnable> handlers = new ArrayList<>();

    private QueueConsumer consume() {
        QueueConsumer consumer = queue.consume(4, ConsumerOptions.defaults().executor(handlers::add), _ -> {});
        cluster.advance(SECOND);
        return consumer;
    }

    private Worker join() {
        Worker worker = group.join(10, new WorkHandler() {
            @Override
            public void start(String item, Hold hold) {}

            @Override
            public CompletionStage<?> stop(String item) {
                return CompletableFuture.completedFuture(null);
            }
        });
        cluster.await(worker.joined());
        return worker;
    }

    private JobRunner deploy() {
        JobRunner runner = job.deploy(2, SCHEDULE, JobOptions.defaults());
        cluster.advance(SECOND);
        return runner;
    }

    private void setQuorum(boolean present) {
        for (int id : cluster.voters) {
            cluster.node(id).connected = present;
        }
    }

    private void assertWaitsForTheQuorum(CompletableFuture<Void> stop) {
        cluster.advance(Duration.ofMillis(1500));
        assertThat(stop).isNotDone();
        setQuorum(true);
        cluster.await(stop);
    }

    @Test
    void idleConsumerStopsWithinASecond() {
        QueueConsumer consumer = consume();
        setQuorum(false);

        assertThat(cluster.advanceUntil(consumer.stop())).isLessThanOrEqualTo(SECOND);

        setQuorum(true);
        cluster.advance(SECOND);
        cluster.await(queue.offer("hello"));
        assertThat(cluster.await(queue.stats()).ready()).isEqualTo(1);
    }

    @Test
    void idleRunnerStopsWithinASecond() {
        JobRunner runner = deploy();
        setQuorum(false);

        assertThat(cluster.advanceUntil(runner.stop())).isLessThanOrEqualTo(SECOND);
    }

    @Test
    void runnerWithAnUnansweredStartStopsWithinASecondAndGivesTheRunBack() {
        JobRunner runner = deploy();
        job.advanceTo(19);
        cluster.advance(Duration.ofMillis(400));
        setQuorum(false);
        job.advanceTo(20);

        assertThat(cluster.advanceUntil(runner.stop())).isLessThanOrEqualTo(SECOND);

        setQuorum(true);
        job.deploy(3, SCHEDULE, JobOptions.defaults());
        job.advanceTo(30);
        assertThat(job.seconds()).containsExactly(20L);
        assertThat(job.last().node()).isEqualTo(3);
    }

    @Test
    void workerWithoutItemsDrainsWithinASecond() {
        Worker worker = join();
        setQuorum(false);

        assertThat(cluster.advanceUntil(worker.drain())).isLessThanOrEqualTo(SECOND);
    }

    @Test
    void successiveStopsShareOneSecond() {
        QueueConsumer consumer = consume();
        JobRunner runner = deploy();
        Worker worker = join();
        setQuorum(false);

        Duration waited = cluster.advanceUntil(consumer.stop())
                .plus(cluster.advanceUntil(runner.stop()))
                .plus(cluster.advanceUntil(worker.drain()));

        assertThat(waited).isLessThanOrEqualTo(SECOND);
    }

    @Test
    void stopWaitsForItsWithdrawalAgainOnceTheClusterHasAnswered() {
        QueueConsumer first = consume();
        QueueConsumer second = consume();
        setQuorum(false);
        cluster.await(first.stop());
        setQuorum(true);
        cluster.advance(ScriptedCluster.LEASE);

        setQuorum(false);

        assertThat(cluster.advanceUntil(second.stop())).isPositive();
    }

    @Test
    void consumerWaitsForAnAcknowledgement() {
        QueueConsumer consumer = consume();
        cluster.await(queue.offer("hello"));
        setQuorum(false);
        handlers.remove(0).run();

        assertWaitsForTheQuorum(consumer.stop());
    }

    @Test
    void runnerWaitsUntilItsOutcomeIsRecorded() {
        job.returnsAtOnce = false;
        JobRunner runner = deploy();
        job.advanceTo(21);
        setQuorum(false);
        job.last().end().accept(null);

        assertWaitsForTheQuorum(runner.stop());
    }

    @Test
    void workerWaitsUntilItsItemIsReleased() {
        Worker worker = join();
        cluster.await(group.put("a", 1));
        cluster.advance(ScriptedCluster.LEASE);
        setQuorum(false);

        assertWaitsForTheQuorum(worker.drain());
    }
}
