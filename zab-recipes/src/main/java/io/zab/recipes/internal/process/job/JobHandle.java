package io.zab.recipes.internal.process.job;

import io.zab.concurrent.ThreadLimit;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.StartedOccurrences;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.process.Scope;
import io.zab.recipes.job.Job;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRunner;
import io.zab.recipes.job.JobTask;
import io.zab.recipes.job.Schedule;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** One job with its schedule. Any thread. */
public final class JobHandle extends ControlHandle implements Job {
    private final Scope scope;
    private final String description;
    private final JobOptions options;
    private final Occurrences occurrences;

    public JobHandle(Jobs jobs, Scope scope, Namespace namespace, String name, Schedule schedule, JobOptions options) {
        super(jobs, namespace, name);
        this.scope = scope;
        this.description = Objects.requireNonNull(
                Objects.requireNonNull(schedule, "schedule").description(), "the schedule's description");
        Checks.require(Checks.name("description of the schedule of " + JobRow.named(name), description));
        this.options = Objects.requireNonNull(options, "options");
        this.occurrences = new Occurrences(schedule, description, options);
    }

    @Override
    @Nullable
    Query ownerQuery() {
        return jobs.ownerQuery(name, description);
    }

    @Override
    public CompletableFuture<Void> pause() {
        return control(JobCommand.Action.PAUSE, false);
    }

    @Override
    public JobRunner run(JobTask task) {
        Objects.requireNonNull(task, "task");
        TaskThreads threads = new TaskThreads(
                "zab-recipes-" + process.settings().self() + "-" + JobRow.named(name),
                namespace.local(name),
                task,
                options.threadFactory().orElse(Thread::new),
                start -> {
                    // The run is given back, so that another node can take it.
                    if (!process.host().tryDispatchInternal(start)) {
                        throw new RejectedExecutionException(ThreadLimit.REACHED);
                    }
                });
        return launchWith(threads);
    }

    /** Like {@link #run}, without threads. */
    public LocalRunner launchWith(TaskStarter starter) {
        try {
            occurrences.after(process.host().wallMillis(), StartedOccurrences.NONE);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "The schedule " + Checks.quote(description) + " of " + JobRow.named(name) + " is invalid: " + e, e);
        }
        LocalRunner runner = new LocalRunner(jobs, scope, name, description, occurrences, options, starter);
        process.runLocked(() -> jobs.add(runner));
        return runner;
    }
}
