package io.zab.runtime.apply;

import io.zab.concurrent.Waiting;
import io.zab.protocol.ondisk.ApplyControl.Kind;
import io.zab.runtime.mount.OpenViews;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.RuntimeMark;
import io.zab.runtime.support.Threads;
import io.zab.storage.ViewOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Owns the snapshot thread. A job takes its views on the apply thread, and writes them on that one. Only one job may hold views
 * of a state machine, which may support no more.
 */
public final class ViewJobs {
    /** Warn if a job has run for this long when a snapshot or an export is due. */
    private static final long LONG_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final OpenViews openViews;
    private final NodeLog log;
    private final Queue<Job> running = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;

    /** Counts the jobs and the chunks that they write. */
    final AtomicLong steps = new AtomicLong();

    private long startedNanos;

    ViewJobs(OpenViews openViews, NodeLog log) {
        this.openViews = openViews;
        this.log = log;
    }

    /** One use of the thread. As a check, it throws once the job should end. */
    public final class Job implements ViewOutput.Check {
        public final OpenViews.Group views = openViews.newGroup();

        /** The mounts of a trial. Any other job counts as holding all. */
        final List<Integer> tried = new ArrayList<>();

        /** Whether {@link #cancelScan} ends it. */
        public boolean isScan;

        private final Kind kind;
        private @Nullable Thread thread;

        private Job(Kind kind) {
            this.kind = kind;
        }

        /** Returns whether the node has ended the job, so that its failure is no error. */
        public boolean isCancelled() {
            return closed || views.isCancelled();
        }

        /** Returns false if the job fails only because the process is at its thread limit. */
        boolean hasThread() {
            return thread != null;
        }

        @Override
        public void run() throws IOException {
            steps.incrementAndGet();
            views.requireNotCancelled();
            if (closed || thread == null) {
                throw new IOException(closed ? "the node is closing" : "no thread could be started");
            }
        }
    }

    /**
     * Runs a job, and closes its views afterwards. Apply thread, while the job's state machines are not {@link #isBusy busy}.
     *
     * @param capture takes the views, and returns the tasks that write them. Each task handles its own failure
     * @param then runs when the next job may start
     */
    public void start(Kind kind, Function<Job, List<Runnable>> capture, Runnable then) {
        Job job = new Job(kind);
        List<Runnable> tasks = capture.apply(job);
        Runnable body = () -> {
            try (job.views) {
                tasks.forEach(Runnable::run);
            } finally {
                running.remove(job);
                then.run();
            }
        };
        if (tasks.isEmpty()) {
            body.run();
            return;
        }
        startedNanos = System.nanoTime();
        steps.incrementAndGet();
        running.add(job);
        try {
            job.thread = Threads.daemon(log.threadName("snapshot"), body);
            job.thread.start();
        } catch (OutOfMemoryError _) {
            job.thread = null;
            body.run(); // The tasks fail at their first check.
        }
    }

    /** Returns whether a view of one of these mounts may be in use. Any thread. */
    public boolean isBusy(Predicate<Integer> mounts) {
        return running.stream()
                .anyMatch(job -> job.kind != Kind.TRIAL || job.tried.stream().anyMatch(mounts));
    }

    /** Returns a number that changes whenever a job writes. Any thread. */
    public long progress() {
        return steps.get()
                + running.stream().mapToLong(job -> job.views.bytesWritten()).sum();
    }

    /** Makes a scan give way. Apply thread. */
    public void cancelScan() {
        running.stream().filter(job -> job.isScan).forEach(job -> job.views.cancel());
    }

    @Nullable
    Kind blockerOf(Kind wanted) {
        if (wanted == Kind.EXPORT) {
            cancelScan();
        }
        Job job = running.peek();
        if (job != null && job.thread != null && wanted != Kind.TRIAL && !job.isScan) {
            RuntimeMark.SNAPSHOT_STILL_WRITTEN.hit();
            if (System.nanoTime() - startedNanos >= LONG_NANOS) {
                startedNanos = System.nanoTime();
                log.warn(
                        "a snapshot is due but the previous one is still being written; the log grows until it finishes; "
                                + Waiting.at(job.thread),
                        null);
            }
        }
        return job == null ? null : job.kind;
    }

    /** Any thread. */
    public List<Thread> threads() {
        return running.isEmpty()
                ? List.of()
                : running.stream()
                        .map(job -> job.thread)
                        .filter(Objects::nonNull)
                        .toList();
    }

    boolean isClosed() {
        return closed;
    }

    /** Abandons the running jobs. Any thread. */
    public void close() {
        closed = true;
    }
}
