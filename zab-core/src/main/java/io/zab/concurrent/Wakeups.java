package io.zab.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Lets a thread that decides many futures wake their waiting threads together. A thread that is woken at once takes the
 * processor from the deciding thread, and then waits for a monitor that this thread still holds.
 *
 * <p>Confined to the deciding thread, which must call {@link #release} before it runs code that may block.
 */
public final class Wakeups {
    static final long DEFERRAL_NANOS_MAX = 500_000;

    private static final ThreadLocal<@Nullable Wakeups> DEFERRING = new ThreadLocal<>();

    private final List<Thread> deferred = new ArrayList<>();
    private boolean deferring;
    private long sinceNanos;

    /** Wakes a thread now, or at the calling thread's next {@link #release}. */
    public static void wake(Thread thread) {
        Wakeups own = DEFERRING.get();
        if (own == null) {
            LockSupport.unpark(thread);
        } else {
            own.deferred.add(thread);
        }
    }

    /** Starts or continues to defer wake-ups. Those that have been deferred for too long happen now. */
    public void defer(long nowNanos) {
        if (deferring && nowNanos - sinceNanos >= DEFERRAL_NANOS_MAX) {
            release();
        }
        if (!deferring) {
            deferring = true;
            sinceNanos = nowNanos;
            DEFERRING.set(this);
        }
    }

    /** Performs the deferred wake-ups, and defers no more. */
    public void release() {
        if (deferring) {
            deferring = false;
            DEFERRING.set(null);
            deferred.forEach(LockSupport::unpark);
            deferred.clear();
        }
    }
}
