package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.internal.ScriptedClient;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.node.gateway.Rights;
import io.zab.recipes.internal.process.job.TaskStarter;
import io.zab.recipes.internal.remote.ClientViews;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.JobRunner;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.work.Assignment;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.WorkOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Many clients use one recipe. What one of them does must not cost a message or a record for each of the others. */
@SuppressWarnings("FutureReturnValueIgnored") // The waiters are meant to keep waiting.
class ManyClientsTest {
    private static final int CLIENTS = 70;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Schedule DAILY = Schedule.every(Duration.ofDays(1));

    private record Start(ScriptedClient client, Instant at, JobRun run, Consumer<Throwable> end) {}

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final List<Start> starts = new ArrayList<>();
    private final List<ScriptedClient> clients;
    private boolean returnsAtOnce = true;

    ManyClientsTest() {
        cluster.tokens.put("many", new Rights("many", List.of(Rights.ANY), List.of(), CLIENTS));
        clients = IntStream.range(0, CLIENTS)
                .mapToObj(_ -> cluster.connect(2, "many", MINUTE))
                .toList();
        clients.forEach(
                client -> cluster.await(client.zab.semaphore("session", CLIENTS).acquire(1)));
    }

    private JobRunner deploy(ScriptedClient client, Schedule schedule, JobOptions options) {
        return client.zab.job("job", schedule, options).launchWith(new TaskStarter() {
            @Override
            public void launch(JobRun run, Consumer<Throwable> onEnd) {
                starts.add(new Start(client, cluster.time(), run, onEnd));
                if (returnsAtOnce) {
                    cluster.node(2).dispatch(() -> onEnd.accept(null));
                }
            }

            @Override
            public void interrupt() {}
        });
    }

    private void deployEverywhere(Schedule schedule, JobOptions options) {
        clients.forEach(client -> deploy(client, schedule, options));
        cluster.advance(Duration.ofMillis(100));
    }

    /** Returns the mean number of bytes that the server sends when the clients act one after the other. */
    private <T> long bytesPerAction(List<T> actors, Consumer<T> action) {
        long before = sentBytes();
        for (T actor : actors) {
            action.accept(actor);
            cluster.run();
        }
        return (sentBytes() - before) / actors.size();
    }

    private long sentBytes() {
        return clients.stream()
                .mapToLong(client -> client.wire.down().deliveredBytes)
                .sum();
    }

    private int recordsOfASecondAfter(Runnable action) {
        int before = cluster.logSize();
        action.run();
        cluster.advance(SECOND);
        return cluster.logSize() - before;
    }

    private void trigger() {
        cluster.await(cluster.zab(1).jobControl("job").trigger());
    }

    @Test
    void runnerThatJoinsOrLeavesCostsAFewViews() {
        List<JobRunner> runners = new ArrayList<>();
        assertThat(bytesPerAction(clients, client -> runners.add(deploy(client, DAILY, JobOptions.defaults()))))
                .isLessThan(3_000);
        assertThat(bytesPerAction(runners, JobRunner::stop)).isLessThan(3_000);
    }

    @Test
    void everyRunnerHasItsCurrentViewWhileRunnersAndSchedulesComeAndGo() {
        Random random = new Random(1);
        JobRunner[] runners = new JobRunner[CLIENTS];
        for (int step = 0; step < 200; step++) {
            int i = random.nextInt(CLIENTS);
            if (runners[i] == null) {
                Schedule schedule = i < 3 ? Schedule.every(Duration.ofDays(2 + step)) : DAILY;
                runners[i] = deploy(clients.get(i), schedule, JobOptions.defaults());
            } else {
                cluster.await(runners[i].stop());
                runners[i] = null;
            }
            cluster.run();
            for (ScriptedClient client : clients) {
                assertThat(ClientViews.installed(client.host))
                        .isEqualTo(ClientViews.expected(cluster.node(2).recipes, ClientViews.idOf(client.host)));
            }
        }
    }

    @Test
    void oneRunnerProposesATriggeredRun() {
        deployEverywhere(DAILY, JobOptions.defaults());
        assertThat(recordsOfASecondAfter(this::trigger)).isEqualTo(3);
        assertThat(starts).hasSize(1);
    }

    @Test
    void fewRunnersProposeATriggeredRunWhileCommitsAreSlow() {
        deployEverywhere(DAILY, JobOptions.defaults());
        int records = recordsOfASecondAfter(() -> {
            clients.forEach(client -> client.wire.up().held = true);
            trigger();
            cluster.advance(Duration.ofMillis(280));
            clients.forEach(client -> client.wire.up().held = false);
        });
        assertThat(records).isLessThanOrEqualTo(10);
        assertThat(starts).hasSize(1);
    }

    @Test
    void oneRunnerPlansAResumedJob() {
        deployEverywhere(DAILY, JobOptions.defaults());
        cluster.await(cluster.zab(1).jobControl("job").pause());
        assertThat(recordsOfASecondAfter(
                        () -> cluster.await(cluster.zab(1).jobControl("job").resume())))
                .isEqualTo(2);
    }

    @Test
    void oneRunnerProposesAnOverdueRun() {
        returnsAtOnce = false;
        deployEverywhere(Schedule.every(SECOND), JobOptions.defaults());
        cluster.advance(Duration.ofSeconds(3));
        assertThat(recordsOfASecondAfter(() -> starts.get(0).end().accept(null)))
                .isEqualTo(2);
        assertThat(starts).hasSize(2);
    }

    @Test
    void lastRunnerStartsEveryOccurrenceWhileAllOthersAreSilent() {
        deployEverywhere(Schedule.every(SECOND), JobOptions.defaults());
        ScriptedClient last = lastInTurn();
        clients.forEach(client -> client.paused = client != last);
        cluster.advance(Duration.ofSeconds(5));

        assertThat(starts.stream().map(start -> start.run().scheduledTime().getEpochSecond() % 60))
                .containsExactly(1L, 2L, 3L, 4L, 5L);
        Start latest = starts.get(4);
        assertThat(Duration.between(latest.run().scheduledTime(), latest.at())).isLessThan(Duration.ofMillis(100));
    }

    @Test
    void repeatedTriggersDoNotPutOffTheRunWhileTheFirstRunnersAreSilent() {
        deployEverywhere(DAILY, JobOptions.defaults());
        ScriptedClient last = lastInTurn();
        clients.forEach(client -> client.paused = client != last);
        for (int i = 0; i < 10; i++) {
            trigger();
            cluster.advance(Duration.ofMillis(100));
        }
        assertThat(starts).isNotEmpty();
    }

    private ScriptedClient lastInTurn() {
        Function<ScriptedClient, Integer> place = client -> ClientViews.installed(client.host).stream()
                .mapToInt(view -> view instanceof View.Runner runner ? runner.place() : 0)
                .sum();
        return Collections.max(clients, Comparator.comparing(place));
    }

    @Test
    void candidateThatJoinsAnElectionIsNotReportedToItsWatchers() {
        clients.forEach(client -> client.zab.election("boss").watch(_ -> {}));
        cluster.await(cluster.zab(1).election("boss").campaign());
        assertThat(bytesPerAction(clients, client -> client.zab.election("boss").campaign()))
                .isLessThan(300);
    }

    @Test
    void waiterOfALockOrASemaphoreIsNotReportedToTheOthers() {
        assertThat(bytesPerAction(clients, client -> client.zab.lock("lock").acquire()))
                .isLessThan(300);
        assertThat(bytesPerAction(
                        clients, client -> client.zab.semaphore("pool", 30).acquire(1)))
                .isLessThan(300);
    }

    @Test
    void leaderPlansOnceForWorkersThatJoinALargeGroupTogether() {
        WorkGroup group = cluster.zab(1).workGroup("group", WorkOptions.defaults());
        IntStream.range(0, CLIENTS).forEach(item -> group.put("item" + item, 1));
        Consumer<ScriptedClient> join =
                client -> client.zab.workGroup("group", WorkOptions.defaults()).join(1, new WorkHandler() {
                    @Override
                    public void start(String item, Hold hold) {}

                    @Override
                    public CompletionStage<?> stop(String item) {
                        return CompletableFuture.completedFuture(null);
                    }
                });
        clients.subList(0, 40).forEach(join);
        cluster.advance(SECOND);

        int before = cluster.logSize();
        assertThat(bytesPerAction(clients.subList(40, CLIENTS), join)).isLessThan(300);
        assertThat(cluster.logSize() - before).isEqualTo(CLIENTS - 40);
        cluster.advance(SECOND);
        assertThat(cluster.await(group.assignment()))
                .extracting(Assignment::owner)
                .doesNotHaveDuplicates();
    }

    @Test
    void participantOfALatchOrABarrierIsNotReportedToTheOthers() {
        clients.forEach(client -> client.zab.latch("latch", CLIENTS).await(MINUTE));
        cluster.run();
        assertThat(bytesPerAction(
                        clients,
                        client -> client.zab.latch("latch", CLIENTS).countDown("" + ClientViews.idOf(client.host))))
                .isLessThan(300);
        assertThat(bytesPerAction(
                        clients,
                        client -> client.zab.barrier("barrier", CLIENTS).arrive(MINUTE)))
                .isLessThan(300);
    }
}
