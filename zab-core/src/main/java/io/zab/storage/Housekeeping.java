package io.zab.storage;

import java.io.IOException;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Queues the disk work that no commit has to wait for: publishing a snapshot, removing old segments, naming a recycled
 * one and recording the durable bound. The steps run one at a time and in order, and none runs after a failure.
 *
 * <p>Only the log thread adds steps. After {@link #finish}, it therefore has {@code meta} and the log folder to itself.
 */
final class Housekeeping implements AutoCloseable {
    /** With this many steps queued, the log thread runs them itself. */
    private static final int STEPS_MAX = 256;

    interface Step {
        void run() throws IOException;
    }

    private final Background background;

    /** Held while a step runs. */
    private final Object running = new Object();

    /** A step stays here until it has ended. Guarded by this object, as is {@link #started}. */
    private final ArrayDeque<Step> steps = new ArrayDeque<>();

    private boolean started;
    private volatile boolean cancelled;
    private volatile @Nullable Throwable failure;

    Housekeeping(Background background) {
        this.background = background;
    }

    void add(Step step) throws IOException {
        if (size() >= STEPS_MAX) {
            finish();
        }
        if (enqueue(step)) {
            background.start(this::runInBackground);
        }
    }

    /** Returns whether the background has to be started. */
    private synchronized boolean enqueue(Step step) {
        steps.add(step);
        boolean start = !started;
        started = true;
        return start;
    }

    private boolean runInBackground() throws IOException {
        return runNext() || !stopIfIdle();
    }

    private synchronized boolean stopIfIdle() {
        started = !cancelled && !steps.isEmpty();
        return !started;
    }

    private boolean runNext() throws IOException {
        synchronized (running) {
            Step step = first();
            if (step == null || cancelled) {
                return false;
            }
            try {
                step.run();
            } catch (IOException | RuntimeException | Error e) {
                failure = e;
                cancelled = true;
                throw e;
            }
            removeFirst();
            return true;
        }
    }

    private synchronized @Nullable Step first() {
        return steps.peekFirst();
    }

    private synchronized void removeFirst() {
        steps.removeFirst();
    }

    private synchronized void clear() {
        steps.clear();
    }

    private synchronized int size() {
        return steps.size();
    }

    boolean isIdle() {
        return size() == 0;
    }

    /** Waits for the running step, and runs the rest on this thread. */
    void finish() throws IOException {
        Background.INLINE.start(this::runNext);
        requireNotFailed();
    }

    void requireNotFailed() throws IOException {
        Throwable cause = failure;
        if (cause != null) {
            throw new IOException("A background operation failed before: " + cause, cause);
        }
    }

    /** Prevents further steps from starting. */
    void cancel() {
        cancelled = true;
    }

    /** Cancels the queued steps and waits for the running one, so that the files can be closed and unlocked. */
    @Override
    public void close() {
        cancel();
        synchronized (running) {
            clear();
        }
        background.close();
    }
}
