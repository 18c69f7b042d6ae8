package io.zab.recipes.callers;

import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/** Starts the clusters and threads of the tests in this package. */
final class Callers {
    /** No test waits this long, and no stall ends such a lease. */
    static final Duration LONG = Duration.ofHours(1);

    static final CoordinationOptions LONG_LEASE = CoordinationOptions.defaults().lease(LONG);

    record Caller<T>(Thread thread, FutureTask<T> result) {}

    private Callers() {}

    static TestCluster<Coordination> cluster(int size, CoordinationOptions options) {
        return cluster(size, options, _ -> {});
    }

    static TestCluster<Coordination> cluster(int size, CoordinationOptions options, Consumer<ZabNodeBuilder> change) {
        return TestCluster.start(size, builder -> {
            Coordination zab = Coordination.create(options);
            change.accept(builder.mount(zab.mount()));
            return zab;
        });
    }

    static <T> Caller<T> start(Callable<T> body) {
        FutureTask<T> result = new FutureTask<>(body);
        Thread thread = new Thread(result);
        thread.setDaemon(true);
        thread.start();
        return new Caller<>(thread, result);
    }

    /** Starts a thread, and returns when it is parked. */
    static <T> Caller<T> startBlocked(TestCluster<?> cluster, Callable<T> body) {
        Caller<T> caller = start(body);
        cluster.await(
                "the caller to block",
                () -> caller.thread().getState() == Thread.State.TIMED_WAITING
                        || caller.thread().getState() == Thread.State.WAITING);
        return caller;
    }
}
