package io.zab.recipes.internal.process.work;

import io.zab.NodeClosedException;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.OwnerChange;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.NamedWorkerCommand;
import io.zab.recipes.internal.format.command.WorkCommand;
import io.zab.recipes.internal.process.BackgroundWork;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.Scope;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.work.Assignment;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.WorkOptions;
import io.zab.recipes.work.Worker;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The work group handles and the workers of one process. */
public final class WorkGroups implements StateListener {
    private final RecipeProcess process;
    private final Map<Long, LocalWorker> workers = new LinkedHashMap<>();
    private long created;

    public WorkGroups(RecipeProcess process) {
        this.process = process;
        process.observe(this);
    }

    static WorkCommand.Settings settings(WorkOptions options) {
        return new WorkCommand.Settings(
                options.leaderReserve(), options.restTime().toNanos());
    }

    public WorkGroup handle(String name, WorkOptions options, Scope scope) {
        Checks.require(Checks.name("name", name));
        return new Handle(name, Objects.requireNonNull(options, "options"), scope);
    }

    public List<BackgroundWork> all() {
        return List.copyOf(workers.values());
    }

    @Override
    public void afterRecord() {
        for (OwnerChange change : process.views().ownerChanges()) {
            if (process.claims().find(change.owner()) instanceof LocalWorker worker) {
                worker.reconcile(change.item());
            }
        }
    }

    /** Closing notifies every claim, but a worker that is waiting to join again is not a tracked claim. */
    @Override
    public void onClose(NodeClosedException closed) {
        List.copyOf(workers.values()).forEach(worker -> worker.onClose(closed));
    }

    private final class Handle implements WorkGroup {
        private final String name;
        private final WorkOptions options;
        private final Scope scope;

        Handle(String name, WorkOptions options, Scope scope) {
            this.scope = scope;
            this.name = name;
            this.options = options;
        }

        @Override
        public CompletableFuture<Void> put(String item, int weight) {
            Refusal refusal = Checks.first(
                    Checks.name("item", item), Checks.range("the weight", weight, 1, WorkCommand.WEIGHT_MAX));
            return process.submit(
                    refusal, new WorkCommand.Put(name, settings(options), item, weight), RecipeProcess::noResult);
        }

        @Override
        public CompletableFuture<Void> remove(String item) {
            return process.submit(
                    Checks.name("item", item), new WorkCommand.Remove(name, item), RecipeProcess::noResult);
        }

        @Override
        public CompletableFuture<List<Assignment>> assignment() {
            return process.query(
                    new Query.Assignments(name),
                    answer -> answer.all(View.Assigned.class)
                            .map(View.Assigned::assignment)
                            .toList());
        }

        @Override
        public CompletableFuture<Void> retire(String worker) {
            return process.submit(
                    Checks.name("worker name", worker),
                    new NamedWorkerCommand.Retire(name, worker),
                    RecipeProcess::noResult);
        }

        @Override
        public Worker join(int capacity, WorkHandler handler) {
            if (!options.gracePeriod().isZero()) {
                throw new IllegalArgumentException(Kind.WORK_GROUP.named(name) + " has a grace period of "
                        + options.gracePeriod() + ", but the worker has no name. Call join(name, capacity, handler)");
            }
            return add(null, capacity, handler);
        }

        @Override
        public Worker join(String worker, int capacity, WorkHandler handler) {
            Checks.require(Checks.name("worker name", worker));
            return add(worker, capacity, handler);
        }

        private Worker add(@Nullable String workerName, int capacity, WorkHandler handler) {
            Objects.requireNonNull(handler, "handler");
            Checks.require(Checks.range("the capacity", capacity, 1, WorkCommand.WEIGHT_MAX));
            return process.callLocked(() -> {
                process.requireOpen();
                long key = process.settings().processId() + ++created;
                LocalWorker worker = new LocalWorker(
                        process, scope, name, workerName, options, key, capacity, handler, () -> workers.remove(key));
                workers.put(key, worker);
                worker.join();
                return worker;
            });
        }
    }
}
