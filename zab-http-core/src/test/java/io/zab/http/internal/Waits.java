package io.zab.http.internal;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits for conditions that send no notification. */
public final class Waits {
    public interface Condition<E extends Exception> {
        boolean holds() throws E;
    }

    private Waits() {}

    /** Polls a condition. It evaluates {@code what} only on a timeout, so that text can show the final state. */
    public static <E extends Exception> void until(
            Duration limit, int pauseMillis, Supplier<String> what, Condition<E> condition) throws E {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("Timed out waiting for: " + what.get());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
        }
    }
}
