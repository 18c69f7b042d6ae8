package io.zab.recipes.internal.process.queue;

import io.zab.concurrent.ThreadLimit;
import io.zab.recipes.internal.process.RecipeProcess;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs one consumer's handlers, on its own threads or on the application's executor. Callers hold the monitor. */
final class HandlerThreads {
    private final RecipeProcess process;
    private final String label;
    private final @Nullable Executor application;
    /** The consumer's concurrency bounds its size. */
    private @Nullable HandlerPool pool;

    HandlerThreads(RecipeProcess process, String label, @Nullable Executor application) {
        this.process = process;
        this.label = label;
        this.application = application;
    }

    /** Runs the task without the monitor, or calls {@code onRejected} with the monitor if no thread is available. */
    void execute(Runnable task, Consumer<Throwable> onRejected) {
        Executor executor = application;
        if (executor != null) {
            // The application's executor may block, or run the task directly.
            process.host().dispatch(() -> execute(executor, task, onRejected));
            return;
        }
        if (pool == null) {
            pool = new HandlerPool(this::newThread);
        }
        HandlerPool own = pool;
        if (!own.offer(guarded(task)) && !process.host().tryDispatchInternal(() -> execute(own, task, onRejected))) {
            onRejected.accept(new RejectedExecutionException(ThreadLimit.REACHED));
        }
    }

    private void execute(Executor executor, Runnable task, Consumer<Throwable> onRejected) {
        try {
            executor.execute(guarded(task));
        } catch (RuntimeException | Error e) {
            process.runLocked(() -> onRejected.accept(e));
        }
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (OutOfMemoryError e) {
                process.host().fail(e); // The task catches what the handler throws, so it could not free its slot.
            }
        };
    }

    /** Called on the thread of a handler that has returned, so that this thread can run the next one. */
    void onHandlerEnded(boolean areHandlersBrief) {
        if (pool != null) {
            pool.setTasksBrief(areHandlersBrief);
            pool.onTaskEnding();
        }
    }

    private Thread newThread(Runnable body) {
        String name = "zab-recipes-" + process.settings().self() + "-" + label;
        return Thread.ofPlatform().daemon().name(name).unstarted(body);
    }

    /** Lets each thread end as soon as it is idle. A later task gets a new thread. */
    void release() {
        if (pool != null) {
            pool.release();
            pool = null;
        }
    }
}
