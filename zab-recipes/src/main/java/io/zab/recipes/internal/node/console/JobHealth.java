package io.zab.recipes.internal.node.console;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.job.ControlHandle;
import io.zab.recipes.job.JobControl;
import io.zab.recipes.job.JobStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What the alerts need to know about a job in this node's state.
 *
 * @param job its full name
 * @param runners the number of instances that can run it
 */
public record JobHealth(String job, int runners, boolean lastFailed) {
    /** Lists the jobs of all namespaces, or none in a client. */
    public static List<JobHealth> of(Coordination zab) {
        return RecipeNode.find(zab)
                .map(node -> node.process().callLocked(() -> read(node)))
                .orElse(List.of());
    }

    private static List<JobHealth> read(RecipeNode node) {
        List<JobHealth> jobs = new ArrayList<>();
        var state = node.parts().jobs();
        for (var row : state.jobs()) {
            int runners = Objects.requireNonNull(state.info(row.key())).nodes().size();
            jobs.add(new JobHealth(row.key(), runners, row.value().past().outcome() == JobStatus.Outcome.FAILED));
        }
        return jobs;
    }

    /** See {@link ControlHandle#knownStatus}. */
    public static Optional<JobStatus> knownStatus(JobControl job) {
        return ((ControlHandle) job).knownStatus();
    }
}
