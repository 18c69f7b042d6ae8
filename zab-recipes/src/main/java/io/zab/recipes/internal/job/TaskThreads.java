package io.zab.recipes.internal.job;

import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.JobTask;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives each run a new thread, so that an idle job has none and an interrupt cannot reach a later run. */
final class TaskThreads implements TaskStarter {
    private final String threadName;
    private final JobTask task;
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private volatile @Nullable Thread thread;

    TaskThreads(String threadName, JobTask task) {
        this.threadName = threadName;
        this.task = task;
    }

    @Override
    public void launch(JobRun run, Consumer<@Nullable Throwable> onEnd) {
        Thread started = new Thread(() -> onEnd.accept(perform(run)), threadName);
        started.setDaemon(true);
        started.setContextClassLoader(loader);
        thread = started;
        try {
            started.start();
        } catch (OutOfMemoryError noThread) {
            onEnd.accept(new NotLaunchedException("no thread could be started: " + noThread));
        }
    }

    private @Nullable Throwable perform(JobRun run) {
        try {
            // The process may have been paused since the run was claimed.
            if (!run.isValid()) {
                return new NotLaunchedException("the run was no longer valid");
            }
            task.run(run);
            return null;
        } catch (Throwable t) {
            return t;
        }
    }

    @Override
    public void interrupt() {
        Thread running = thread;
        if (running != null) {
            running.interrupt();
        }
    }

    @Override
    public Class<?> taskClass() {
        return task.getClass();
    }

    @Override
    public boolean isCallersTask() {
        return Thread.currentThread().equals(thread);
    }
}
