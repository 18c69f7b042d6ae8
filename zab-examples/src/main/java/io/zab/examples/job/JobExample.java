package io.zab.examples.job;

import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.job.Schedule;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Three nodes offer to write a report every second. One fails in the middle of a run, and another runs a later
 * occurrence.
 *
 * <pre>java -cp zab-examples/target/zab-examples.jar io.zab.examples.job.JobExample</pre>
 */
public final class JobExample {
    private JobExample() {}

    public static void main(String[] args) throws InterruptedException, ExecutionException {
        AtomicInteger writer = new AtomicInteger();
        try (TestCluster<Coordination> cluster = TestCluster.start(3, JobExample::addRecipes)) {
            for (int id : cluster.ids()) {
                // The runner ends with the node, or when you close it.
                cluster.get(id)
                        .job("report", Schedule.every(Duration.ofSeconds(1)))
                        .run(run -> write(id, run, writer));
            }
            cluster.await("a node writes the report", () -> writer.get() != 0);

            int first = writer.get();
            System.out.println("killing node " + first + "; the others wait until its lease has ended");
            cluster.kill(first);
            cluster.await("another node writes the report", () -> writer.get() != first);

            JobStatus status = cluster.get(writer.get())
                    .jobControl("report")
                    .status()
                    .get()
                    .orElseThrow();
            System.out.println("interrupted runs: " + status.runs(JobStatus.Outcome.INTERRUPTED));
        }
    }

    /** Takes longer than the period, which delays the next run, because runs do not overlap. */
    private static void write(int id, JobRun run, AtomicInteger writer) throws InterruptedException {
        System.out.println(
                "node " + id + " starts the report for " + run.scheduledTime() + " with token " + run.token());
        writer.set(id);
        Thread.sleep(60_000); // interrupted when the run is lost
    }

    /** Adds the recipes to one node. A service calls the same {@code mount} on the builder of its own node. */
    private static Coordination addRecipes(ZabNodeBuilder builder) {
        Coordination zab = Coordination.create();
        builder.mount(zab.mount());
        return zab;
    }
}
