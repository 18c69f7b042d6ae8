package io.zab.runtime;

/**
 * Supports the checks that {@code .ci/schedules} runs under Fray: the public methods of the classes named {@code
 * *Schedules}. They need no timeouts, because Fray reports a deadlock and the script limits their time. They avoid
 * AssertJ, because Fray would also interleave its code.
 */
public final class Schedules {
    private Schedules() {}

    public static Thread start(Runnable body) {
        Thread thread = new Thread(body);
        thread.start();
        return thread;
    }

    /** Waits until all other threads are blocked or have ended. Fray's clock is virtual, and it ends a sleep only then. */
    public static void awaitRest() throws InterruptedException {
        Thread.sleep(1);
    }

    public static void require(boolean condition, String violation) {
        if (!condition) {
            throw new AssertionError(violation);
        }
    }
}
