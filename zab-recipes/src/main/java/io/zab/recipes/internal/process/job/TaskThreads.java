package io.zab.recipes.internal.process.job;

import io.zab.recipes.internal.process.Interrupts;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.JobTask;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives each run a new thread, so that an idle job has none and an interrupt cannot reach a later run. */
final class TaskThreads implements TaskStarter {
    private final String threadName;
    private final String localName;
    private final JobTask task;
    private final ThreadFactory factory;
    private final Executor launcher;
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private volatile @Nullable Thread thread;
    private volatile boolean interrupted;

    TaskThreads(String threadName, String localName, JobTask task, ThreadFactory factory, Executor launcher) {
        this.launcher = launcher;
        this.factory = factory;
        this.threadName = threadName;
        this.localName = localName;
        this.task = task;
    }

    @Override
    public void launch(JobRun run, Consumer<@Nullable Throwable> onEnd) {
        thread = null;
        interrupted = false;
        // Thread.start waits for the operating system. Hundreds of such waits would stall the apply thread.
        try {
            launcher.execute(() -> start(run, onEnd));
        } catch (RuntimeException | OutOfMemoryError noThread) {
            onEnd.accept(notLaunched(noThread));
        }
    }

    private static NotLaunchedException notLaunched(Throwable noThread) {
        return new NotLaunchedException("no thread could be started: " + noThread);
    }

    private void start(JobRun run, Consumer<@Nullable Throwable> onEnd) {
        try {
            Thread started = factory.newThread(() -> onEnd.accept(perform(run)));
            started.setName(threadName);
            started.setDaemon(true);
            started.setContextClassLoader(loader);
            thread = started;
            started.start();
        } catch (RuntimeException | OutOfMemoryError noThread) {
            onEnd.accept(notLaunched(noThread));
        }
    }

    private @Nullable Throwable perform(JobRun run) {
        try {
            // The process may have been paused since the run was claimed.
            if (!run.isValid()) {
                return new NotLaunchedException("the run was no longer valid");
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            task.run(run instanceof ActiveRun active ? active.named(localName) : run);
            return null;
        } catch (Throwable t) {
            return t;
        }
    }

    @Override
    public void interrupt() {
        interrupted = true;
        Thread running = thread;
        if (running != null) {
            Interrupts.send(running);
        }
    }

    @Override
    public @Nullable Thread thread() {
        return thread;
    }

    @Override
    public Object task() {
        return task;
    }

    @Override
    public boolean isCallersTask() {
        return Thread.currentThread().equals(thread);
    }
}
