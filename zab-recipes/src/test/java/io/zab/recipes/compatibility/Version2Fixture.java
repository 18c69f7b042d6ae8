package io.zab.recipes.compatibility;

import static io.zab.recipes.compatibility.RecipeFixture.EXPIRING;
import static io.zab.recipes.compatibility.RecipeFixture.LONG;

import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.job.Job;
import io.zab.recipes.job.JobRunner;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.job.JobTask;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkOptions;
import io.zab.recipes.work.Worker;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The part of a recipe fixture that needs version 2 of the mount.
 *
 * <p>This class is also compiled against the baseline release. The names and the lines of {@link #describe} are stored
 * in the fixtures and must not change.
 */
final class Version2Fixture {
    /** The file with the writer's {@link #describe description}. The fixtures of 0.2.0 lack it. */
    static final String STATE = "state-2.txt";

    /** Only triggers start a job with this schedule. */
    static final Schedule RARELY = Schedule.every(Duration.ofDays(36_500));

    private Version2Fixture() {}

    static WorkQueue<String> mails(Coordination zab) {
        return zab.queue("mails", Codec.strings());
    }

    static WorkQueue<String> expiringMails(Coordination zab) {
        return zab.queue(EXPIRING + "mails", Codec.strings());
    }

    static WorkGroup tenants(Coordination zab) {
        return zab.workGroup("tenants", WorkOptions.defaults().gracePeriod(LONG));
    }

    static long offerOnce(WorkQueue<String> queue, String key, Duration retention) {
        return queue.offer(key, OfferOptions.defaults().key(key).keyRetention(retention))
                .join();
    }

    static JobStatus status(Coordination zab, String job) {
        return zab.jobControl(job).status().join().orElseThrow();
    }

    /** Restarts node 2, so call it before that node makes other requests. */
    static void write(TestCluster<Coordination> cluster) {
        Coordination zab = cluster.get(1);
        writeForcedReleases(cluster, zab);
        zab.election("primary").withPayload("db-1:5432").campaign().join();

        offerOnce(mails(zab), "sent", LONG);
        mails(zab).take(LONG, LONG).join().orElseThrow().ack().join();
        offerOnce(mails(zab), "waiting", LONG);
        mails(zab).cancel(mails(zab).offer("cancelled").join()).join();

        CompletableFuture<String> started = new CompletableFuture<>();
        tenants(zab).put("tenant", 1).join();
        Worker worker = tenants(zab).join("pod-0", 1, RecipeFixture.reportingTo(started));
        started.join();
        worker.drain().join();
        tenants(zab).retire("pod-1").join();

        writeJobs(cluster, zab);
    }

    /** One release has ended. The other stays pending, because its holder's process is gone. */
    private static void writeForcedReleases(TestCluster<Coordination> cluster, Coordination zab) {
        zab.lock("released")
                .forceRelease(zab.lock("released").acquire().join().token())
                .join();
        long token = cluster.get(2).lock("revoked").acquire().join().token();
        cluster.restart(2);
        cluster.ids().forEach(cluster::awaitReady);
        var _ = zab.lock("revoked").forceRelease(token);
        cluster.await(() -> zab.lock("revoked").holders().join().get(0).revoked());
    }

    private static void writeJobs(TestCluster<Coordination> cluster, Coordination zab) {
        trigger(cluster, "paused", _ -> {});
        cluster.await(() -> status(zab, "paused").lastRun().isPresent());
        zab.jobControl("paused").pause().join();

        JobRunner undeployed = trigger(cluster, "failed", _ -> {
            throw new IllegalStateException("planned failure");
        });
        cluster.await(() -> status(zab, "failed").lastRun().isPresent());
        undeployed.stop().join();

        trigger(cluster, "running", run -> run.hold().lost().get());
        cluster.await(() -> status(zab, "running").currentRun().isPresent());
        zab.jobControl("running").trigger().join();
    }

    /** Deploys a job on node 1 and asks for one run. */
    static JobRunner trigger(TestCluster<Coordination> cluster, String name, JobTask task) {
        Job job = cluster.get(1).job(name, RARELY);
        JobRunner runner = job.run(task);
        cluster.await(() ->
                job.status().join().filter(status -> !status.nodes().isEmpty()).isPresent());
        job.trigger().join();
        return runner;
    }

    /** Starts a key's retention, and a lease with a lower attempt limit than its queue was created with. */
    static void startShortTimers(Coordination zab, Duration time) {
        WorkQueue<String> mails = expiringMails(zab);
        mails.offer("last attempt").join();
        zab.queue(EXPIRING + "mails", Codec.strings(), QueueOptions.defaults().maxAttempts(1))
                .take(time, LONG)
                .join();
        mails.cancel(offerOnce(mails, "forgotten", time)).join();
    }

    /** Describes the state that does not expire soon. Its offers repeat known keys, so they change nothing. */
    static List<String> describe(Coordination zab) {
        List<String> lines = new ArrayList<>();
        lines.add("released " + zab.lock("released").holders().join());
        lines.add("revoked " + zab.lock("revoked").holders().join());
        lines.add("leader " + zab.election("primary").leaderInfo().join());
        lines.add("keys " + offerOnce(mails(zab), "sent", LONG) + " " + offerOnce(mails(zab), "waiting", LONG));
        lines.add("queue " + mails(zab).stats().join());
        lines.add("items " + tenants(zab).assignment().join());
        for (String name : List.of("paused", "failed", "running")) {
            JobStatus job = status(zab, name);
            lines.add("job " + List.of(name, job.schedule(), job.isPaused(), job.isTriggered(), job.lastSuccessTime()));
            lines.add("runs " + job.runs(JobStatus.Outcome.SUCCEEDED) + " " + job.runs(JobStatus.Outcome.FAILED));
            lines.add("current " + job.currentRun().map(Version2Fixture::fields));
            lines.add("last " + job.lastRun().map(Version2Fixture::fields));
        }
        return lines;
    }

    private static List<Object> fields(JobStatus.Run run) {
        return List.of(
                run.scheduledTime(),
                run.startTime(),
                run.endTime(),
                run.node().value(),
                run.token(),
                run.attempt(),
                run.isTriggered(),
                run.outcome(),
                run.failure());
    }
}
