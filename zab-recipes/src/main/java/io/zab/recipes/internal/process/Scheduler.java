package io.zab.recipes.internal.process;

import java.util.Comparator;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The deadlines of one process, on its own monotonic clock. */
public final class Scheduler {
    /** One poll holds the monitor for about this long at most. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** The monitor is not fair, so without a pause the polling thread would take it again before the others. */
    private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    /** A scheduled action. */
    public final class Alarm {
        private final long at;
        private final long number = ++scheduled;
        private final Runnable action;

        private Alarm(long at, Runnable action) {
            this.at = at;
            this.action = action;
        }

        public long at() {
            return at;
        }

        boolean isPending() {
            return alarms.contains(this);
        }

        public void cancel() {
            alarms.remove(this);
        }
    }

    private final TreeSet<Alarm> alarms =
            new TreeSet<>(Comparator.<Alarm>comparingLong(Alarm::at).thenComparingLong(alarm -> alarm.number));
    private final RecipeHost host;
    private final long origin;
    private final long leaseOrigin;
    private @Nullable Alarm urgent;
    private long scheduled;
    private long nextPoll = Long.MAX_VALUE;

    Scheduler(RecipeHost host) {
        this.host = host;
        this.origin = host.nanoTime();
        this.leaseOrigin = host.leaseNanoTime();
    }

    /** Returns the nanoseconds since this scheduler was created, which unlike the clock itself do not wrap. Any thread. */
    public long now() {
        return host.nanoTime() - origin;
    }

    /** Like {@link #now}, but it includes suspensions of the machine. Only the validity of holds may depend on it. */
    long leaseTime() {
        return host.leaseNanoTime() - leaseOrigin;
    }

    public Alarm at(long time, Runnable action) {
        Alarm alarm = new Alarm(time, action);
        alarms.add(alarm);
        if (time < nextPoll) {
            nextPoll = time;
            host.wakeUp();
        }
        return alarm;
    }

    public Alarm after(long nanos, Runnable action) {
        return at(now() + nanos, action);
    }

    /** Runs an action at the clock's next multiple of a period, so that the periodic checks of an idle node share a wake-up. */
    public Alarm atNextMultipleOf(long periodNanos, Runnable action) {
        long now = now();
        return at(now - Math.floorMod(now, periodNanos) + periodNanos, action);
    }

    /** Like {@link #after}, but the latest such action overtakes the others that are due, which may be thousands. */
    void urgentlyAfter(long nanos, Runnable action) {
        urgent = after(nanos, action);
    }

    private Alarm takeNext(long now) {
        return urgent != null && urgent.at <= now && alarms.remove(urgent)
                ? urgent
                : Objects.requireNonNull(alarms.pollFirst());
    }

    /**
     * Runs the actions that are due, as many as fit into one slice. Returns the nanoseconds until the next call is
     * needed; {@link Long#MAX_VALUE} if no action is left.
     */
    long runDue() {
        long began = now();
        nextPoll = Long.MIN_VALUE; // No wake-up is needed for what the actions schedule.
        try {
            for (long now = began; !alarms.isEmpty() && alarms.first().at <= now; now = now()) {
                if (now - began >= SLICE_NANOS) {
                    return PAUSE_NANOS;
                }
                takeNext(now).action.run();
            }
        } finally {
            nextPoll = alarms.isEmpty() ? Long.MAX_VALUE : alarms.first().at;
        }
        return alarms.isEmpty() ? Long.MAX_VALUE : Math.max(0, nextPoll - now());
    }
}
