package io.zab.concurrent;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Lets a thread that works through a batch wake other threads once, at its end. A thread that is woken at once takes the
 * processor from the deciding thread, and then waits for a monitor that this thread still holds.
 *
 * <p>Confined to the deciding thread, which must call {@link #release} before it runs code that may block.
 */
public final class Wakeups {
    static final long DEFERRAL_NANOS_MAX = 500_000;

    private static final ThreadLocal<@Nullable Wakeups> DEFERRING = new ThreadLocal<>();

    private @Nullable Set<Runnable> deferred;
    private boolean deferring;
    private long sinceNanos;

    /** Wakes a thread now, or at the calling thread's next {@link #release}. */
    public static void wake(Thread thread) {
        run(() -> LockSupport.unpark(thread));
    }

    /** Like {@link #wake}, for a short action that wakes a thread and never throws. Repeats of one object run once. */
    public static void run(Runnable wakeup) {
        Wakeups own = DEFERRING.get();
        if (own == null) {
            wakeup.run();
        } else {
            if (own.deferred == null) {
                own.deferred = new LinkedHashSet<>(4);
            }
            own.deferred.add(wakeup);
        }
    }

    /** Defers wake-ups until the result is released. If this thread defers them already, it has no effect. */
    public static Wakeups begin() {
        Wakeups scope = new Wakeups();
        if (DEFERRING.get() == null) {
            scope.defer(0);
        }
        return scope;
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
            if (deferred != null) {
                // Clearing a hash set takes as long as its largest size ever.
                Set<Runnable> due = deferred;
                deferred = null;
                due.forEach(Runnable::run);
            }
        }
    }
}
