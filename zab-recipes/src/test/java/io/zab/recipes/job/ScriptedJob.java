package io.zab.recipes.job;

import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.process.job.LocalRunner;
import io.zab.recipes.internal.process.job.TaskStarter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One job on a {@link ScriptedCluster}, whose runs are recorded. */
final class ScriptedJob {
    static final String NAME = "report";

    record Start(int node, Instant at, JobRun run, Consumer<Throwable> end) {}

    final List<Start> starts = new ArrayList<>();
    /** False: a run lasts until the test ends it. */
    boolean returnsAtOnce = true;

    int interrupts;

    private final ScriptedCluster cluster;

    ScriptedJob(ScriptedCluster cluster) {
        this.cluster = cluster;
    }

    LocalRunner deploy(int node, Schedule schedule, JobOptions options) {
        return cluster.zab(node).job(NAME, schedule, options).launchWith(starter(node));
    }

    TaskStarter starter(int node) {
        return new TaskStarter() {
            @Override
            public void launch(JobRun run, Consumer<Throwable> onEnd) {
                starts.add(new Start(node, cluster.time(), run, onEnd));
                if (returnsAtOnce) {
                    cluster.node(node).dispatch(() -> onEnd.accept(null));
                }
            }

            @Override
            public void interrupt() {
                interrupts++;
            }
        };
    }

    List<LocalRunner> deployEverywhere(Schedule schedule, JobOptions options) {
        return List.of(deploy(1, schedule, options), deploy(2, schedule, options), deploy(3, schedule, options));
    }

    /** Returns the scheduled times of all runs, in seconds since the cluster's first minute began. */
    List<Long> seconds() {
        return starts.stream()
                .map(start -> start.run.scheduledTime().getEpochSecond() - ScriptedCluster.START.getEpochSecond())
                .toList();
    }

    void advanceTo(long second) {
        cluster.advance(Duration.between(cluster.time(), ScriptedCluster.START.plusSeconds(second)));
    }

    Start last() {
        return starts.get(starts.size() - 1);
    }

    JobControl control() {
        return cluster.zab(1).jobControl(NAME);
    }

    JobStatus status() {
        return cluster.await(control().status()).orElseThrow();
    }
}
