package io.zab.recipes.internal.process.job;

import io.zab.MountHost;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.StatusView;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.format.command.JobCommand.Action;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.BlockingCalls;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.job.JobControl;
import io.zab.recipes.job.JobStatus;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads and controls one job by its name. Any thread. */
public class ControlHandle implements JobControl {
    final Jobs jobs;
    final RecipeProcess process;
    final Namespace namespace;
    /** The full name. */
    final String name;

    public ControlHandle(Jobs jobs, Namespace namespace, String name) {
        Checks.require(Checks.name("name", name));
        this.jobs = jobs;
        this.process = jobs.process;
        this.namespace = namespace;
        this.name = name;
    }

    @Override
    @SuppressWarnings("unchecked") // The action completes with such an optional.
    public CompletableFuture<Optional<JobStatus>> status() {
        return process.readOperation(afterRead((status, completion) -> completion.complete(status, null)), status ->
                (Optional<JobStatus>) status);
    }

    @Override
    public Optional<JobStatus> localStatus() {
        Answer known = process.views().known(new Query.JobInfo(name));
        return known == null ? BlockingCalls.join(status()) : statusIn(known);
    }

    /** Like {@link #localStatus}, for meters: it is empty where that method would wait for a quorum. */
    public Optional<JobStatus> knownStatus() {
        return Optional.ofNullable(process.views().known(new Query.JobInfo(name)))
                .flatMap(this::statusIn);
    }

    private Optional<JobStatus> statusIn(Answer answer) {
        return answer.first(View.JobInfo.class).map(info -> StatusView.of(info, namespace));
    }

    @Override
    public CompletableFuture<Void> trigger() {
        return control(Action.TRIGGER, true);
    }

    @Override
    public CompletableFuture<Void> pause() {
        return control(Action.PAUSE, true);
    }

    @Override
    public CompletableFuture<Void> resume() {
        return control(Action.RESUME, true);
    }

    @Override
    public CompletableFuture<Void> remove() {
        return control(Action.REMOVE, true);
    }

    @Override
    public CompletableFuture<Boolean> forceRelease(long token) {
        byte[] record = Records.encode(new JobCommand.Revoke(name, token));
        return changeAfterRead(
                (status, completion) -> {
                    if (status.isEmpty()) {
                        completion.complete(JobRow.unknown(name), null);
                    } else if (status.get()
                            .currentRun()
                            .filter(run -> run.token() == token)
                            .isEmpty()) {
                        completion.complete(false, null);
                    } else {
                        propose(record, (result, failure) -> {
                            if (Boolean.TRUE.equals(result)) {
                                jobs.releases.await(JobRow.named(name), new Query.RunExpiry(name, token), completion);
                            } else {
                                completion.complete(result, failure);
                            }
                        });
                    }
                },
                Boolean.class::cast);
    }

    /** Reads first, so that a mistyped name creates no job. */
    final CompletableFuture<Void> control(Action action, boolean mustExist) {
        return changeAfterRead(
                (status, completion) -> {
                    if (mustExist && status.isEmpty()) {
                        completion.complete(JobRow.unknown(name), null);
                    } else {
                        // The job may be removed before the record is applied.
                        boolean guarded = mustExist && action == Action.PAUSE;
                        JobCommand command = new JobCommand.Control(name, guarded ? Action.PAUSE_EXISTING : action);
                        propose(Records.encode(command), completion);
                    }
                },
                RecipeProcess::noResult);
    }

    private void propose(byte[] record, RecipeHost.Completion completion) {
        process.gate().whenOpen(failure -> {
            if (failure == null) {
                process.host()
                        .propose(
                                record,
                                MountHost.Lane.DIRECT,
                                process.settings().proposeTimeout(),
                                completion);
            } else {
                completion.complete(null, failure);
            }
        });
    }

    /** Returns null for a handle that only names the job, which may always use it. */
    @Nullable
    Query ownerQuery() {
        return null;
    }

    private interface StatusAction {
        void accept(Optional<JobStatus> status, RecipeHost.Completion completion);
    }

    private void actIfOwner(StatusAction action, RecipeHost.Completion completion) {
        Runnable act =
                () -> fetch(new Query.JobInfo(name), completion, job -> action.accept(statusIn(job), completion));
        Query owner = ownerQuery();
        if (owner == null) {
            act.run();
        } else {
            fetch(
                    owner,
                    completion,
                    answer -> answer.first(View.ForeignOwner.class)
                            .ifPresentOrElse(other -> completion.complete(other.refusal(), null), act));
        }
    }

    private void fetch(Query query, RecipeHost.Completion completion, Consumer<Answer> then) {
        process.views().fetch(query, RecipeProcess.onAnswer(completion, then));
    }

    private <T> CompletableFuture<T> changeAfterRead(StatusAction action, Function<Object, T> mapping) {
        return process.operation(afterRead(action), mapping);
    }

    /** Returns an operation that runs the action under the monitor, once the state is current. */
    private Consumer<RecipeHost.Completion> afterRead(StatusAction action) {
        return completion -> {
            long until =
                    process.scheduler().now() + Checks.nanos(process.settings().proposeTimeout());
            process.host()
                    .readBarrier(
                            MountHost.Lane.DIRECT_WAITING, process.settings().proposeTimeout(), (_, failure) -> {
                                if (failure == null) {
                                    jobs.afterJoins(name, until, () -> actIfOwner(action, completion));
                                } else {
                                    completion.complete(null, failure);
                                }
                            });
        };
    }
}
