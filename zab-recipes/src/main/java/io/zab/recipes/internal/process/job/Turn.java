package io.zab.recipes.internal.process.job;

import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.View;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a runner may propose. It waits for the runners in earlier places, so that usually only one proposes a plan
 * or a start. The wait begins when the occurrence is due, and also when the job changes. Times are the scheduler's.
 */
final class Turn {
    private static final long MILLIS_PER_PLACE = 50;
    private static final long NO_REVISION = -1;

    private long revision = NO_REVISION;
    private long seenAt;
    private long delayMillis;
    private boolean triggered;
    private boolean wanted;

    /** Notes a view in which this runner competes. */
    void follow(View.Runner view, long now) {
        JobRow job = view.job();
        // Repeated triggers must not put the turn off again and again.
        if (revision != job.revision() && !(triggered && job.agenda().triggered())) {
            seenAt = now;
            wanted = false;
        }
        revision = job.revision();
        triggered = job.agenda().triggered();
        // If the last run was this runner's, those before it may still be silent.
        boolean ranLast = job.past().run().runner().equals(view.claim());
        delayMillis = MILLIS_PER_PLACE * (ranLast ? Math.min(view.place(), 1) : view.place());
    }

    /** Notes that this runner does not compete, so its wait begins again when it does. */
    void withdraw() {
        revision = NO_REVISION;
        triggered = false;
    }

    long delayMillis() {
        return delayMillis;
    }

    /** Returns whether the runner may propose now. If not, it {@linkplain #isAwaited awaits} its turn. */
    boolean request(long now) {
        wanted = true;
        return !isAwaited(now);
    }

    boolean isAwaited(long now) {
        return wanted && now < beginsAt();
    }

    long beginsAt() {
        return seenAt + TimeUnit.MILLISECONDS.toNanos(delayMillis);
    }
}
