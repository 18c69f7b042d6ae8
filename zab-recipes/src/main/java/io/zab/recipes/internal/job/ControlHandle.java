package io.zab.recipes.internal.job;

import io.zab.MountHost;
import io.zab.recipes.internal.client.RecipeClient;
import io.zab.recipes.internal.client.RecipeHost;
import io.zab.recipes.internal.job.JobCommand.Action;
import io.zab.recipes.internal.namespace.Namespace;
import io.zab.recipes.internal.state.Checks;
import io.zab.recipes.internal.state.Feature;
import io.zab.recipes.internal.state.Refusal;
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
    final RecipeClient client;
    final Namespace namespace;
    /** The full name. */
    final String name;

    public ControlHandle(Jobs jobs, Namespace namespace, String name) {
        Checks.require(Checks.name("name", name));
        this.jobs = jobs;
        this.client = jobs.client;
        this.namespace = namespace;
        this.name = name;
    }

    @Override
    @SuppressWarnings("unchecked") // The action completes with such an optional.
    public CompletableFuture<Optional<JobStatus>> status() {
        return afterRead(
                completion -> completion.complete(Optional.ofNullable(jobs.state.status(name, namespace)), null),
                status -> (Optional<JobStatus>) status);
    }

    @Override
    public Optional<JobStatus> localStatus() {
        return client.callLocked(() -> Optional.ofNullable(jobs.state.status(name, namespace)));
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
        byte[] record = jobs.state.encode(new JobCommand.Revoke(name, token));
        return afterRead(
                completion -> {
                    if (jobs.state.job(name) == null) {
                        completion.complete(JobState.unknown(name), null);
                    } else if (!jobs.state.isInProgress(name, token)) {
                        completion.complete(false, null);
                    } else {
                        propose(record, (result, failure) -> {
                            if (Boolean.TRUE.equals(result)) {
                                ForcedRelease.await(jobs, name, token, completion);
                            } else {
                                completion.complete(result, failure);
                            }
                        });
                    }
                },
                Boolean.class::cast);
    }

    /** Reads first, so that a mistyped name neither creates a job nor activates version 2 of the mount. */
    final CompletableFuture<Void> control(Action action, boolean mustExist) {
        return afterRead(
                completion -> {
                    if (mustExist && jobs.state.job(name) == null) {
                        completion.complete(JobState.unknown(name), null);
                    } else {
                        // The job may be removed before the record is applied.
                        boolean guarded = mustExist
                                && action == Action.PAUSE
                                && client.state().has(Feature.PAUSE_EXISTING);
                        JobCommand command = new JobCommand.Control(name, guarded ? Action.PAUSE_EXISTING : action);
                        propose(jobs.state.encode(command), completion);
                    }
                },
                RecipeClient::noResult);
    }

    private void propose(byte[] record, RecipeHost.Completion completion) {
        client.gate(Feature.JOBS).whenOpen(failure -> {
            if (failure == null) {
                client.host()
                        .propose(
                                record, MountHost.Lane.DIRECT, client.settings().proposeTimeout(), completion);
            } else {
                completion.complete(null, failure);
            }
        });
    }

    /** Returns why this handle may not use the job. One that only names the job may always use it. */
    @Nullable
    Refusal checkOwner() {
        return null;
    }

    private void actIfOwner(Consumer<RecipeHost.Completion> action, RecipeHost.Completion completion) {
        Refusal refusal = checkOwner();
        if (refusal == null) {
            action.accept(completion);
        } else {
            completion.complete(refusal, null);
        }
    }

    /** Runs the action under the monitor, once the state is current. */
    private <T> CompletableFuture<T> afterRead(Consumer<RecipeHost.Completion> action, Function<Object, T> mapping) {
        return client.operation(
                completion -> {
                    long until = client.scheduler().now()
                            + Checks.nanos(client.settings().proposeTimeout());
                    client.host()
                            .readBarrier(
                                    MountHost.Lane.DIRECT_WAITING,
                                    client.settings().proposeTimeout(),
                                    (reached, failure) -> {
                                        if (failure == null) {
                                            jobs.afterJoins(name, until, () -> actIfOwner(action, completion));
                                        } else {
                                            completion.complete(null, failure);
                                        }
                                    });
                },
                mapping);
    }
}
