package io.zab.concurrent;

import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;

/** Blocks a thread that may be a worker of a {@link ForkJoinPool}, which then replaces it while it waits. */
public final class Blocking {
    /** A wait that returns whether its condition holds. */
    @FunctionalInterface
    public interface Wait {
        boolean await() throws InterruptedException;
    }

    private static final class Blocker implements ForkJoinPool.ManagedBlocker {
        private final Wait wait;
        boolean started;
        boolean result;

        Blocker(Wait wait) {
            this.wait = wait;
        }

        @Override
        public boolean block() throws InterruptedException {
            started = true;
            result = wait.await();
            return true;
        }

        @Override
        public boolean isReleasable() {
            return false;
        }
    }

    private Blocking() {}

    /** Runs the wait exactly once, and returns its result. */
    public static boolean await(Wait wait) throws InterruptedException {
        if (!(Thread.currentThread() instanceof ForkJoinWorkerThread)) {
            return wait.await();
        }
        Blocker blocker = new Blocker(wait);
        try {
            ForkJoinPool.managedBlock(blocker);
            return blocker.result;
        } catch (RejectedExecutionException | InterruptedException | OutOfMemoryError e) {
            if (blocker.started) {
                throw e;
            }
            // The pool or the process has reached its thread limit, or the pool is stopping. That must not fail the
            // caller's request.
            return wait.await();
        }
    }
}
