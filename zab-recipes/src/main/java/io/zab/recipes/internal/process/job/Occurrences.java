package io.zab.recipes.internal.process.job;

import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.StartedOccurrences;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * Computes which occurrence of a job is to start. It calls the application's {@link Schedule}, so the caller must not
 * hold the monitor. The number of those calls hardly depends on how many occurrences were missed.
 */
final class Occurrences {
    /**
     * @param start the occurrence to start now; {@link JobRow#NEVER} for none
     * @param next the occurrence to wait for after that
     */
    record Decision(long start, long next) {}

    private static final Instant LAST = Instant.ofEpochMilli(JobRow.TIME_MAX);

    private final Schedule schedule;
    private final String description;
    private final JobOptions options;

    Occurrences(Schedule schedule, String description, JobOptions options) {
        this.schedule = schedule;
        this.description = description;
        this.options = options;
    }

    Decision decide(JobRow job, long now) {
        if (schedule instanceof FixedDelay) {
            return decideAfterLastRun(job, now);
        }
        StartedOccurrences started = job.started();
        long first = job.agenda().next();
        if (!description.equals(job.agenda().schedule())) {
            // A new schedule has missed nothing, unless the old one was overdue.
            first = after(Math.min(now, first - 1), started);
        } else if (first > now) {
            // The plan is too late if the clocks were ahead when it was made.
            first = Math.min(first, after(now, started));
        }
        // A node with an earlier time may have set the plan back. What a later run has passed over is not missed.
        long passed = started.lastThrough(now);
        if (first <= passed) {
            first = after(passed, started);
        }
        long oldest = now - options.startWithin().map(Duration::toMillis).orElse(now);
        if (first < oldest) {
            first = after(oldest - 1, started);
        }
        if (first <= now && hasEnoughDue(first, now, started)) {
            first = oldestToCatchUp(first, now, started);
        }
        return first <= now ? new Decision(first, after(first, started)) : new Decision(JobRow.NEVER, first);
    }

    /** A start plans no next occurrence, because that depends on when the run ends. */
    private Decision decideAfterLastRun(JobRow job, long now) {
        long due;
        if (!job.past().run().exists()) {
            due = now;
        } else if (job.past().endedAt() <= now) {
            due = ask(job.past().endedAt());
        } else {
            // The end was not reported, or by a clock that was ahead. The first plan after it stands in for it.
            due = Math.min(
                    ask(now),
                    description.equals(job.agenda().schedule()) ? job.agenda().next() : JobRow.NEVER);
        }
        if (isTooLate(due, now)) {
            due = now;
        }
        if (job.started().covering(due) != null) {
            due = after(due, job.started());
        }
        return due <= now ? new Decision(due, JobRow.NEVER) : new Decision(JobRow.NEVER, due);
    }

    /** Unlike the other methods, this one does not call the schedule. */
    boolean isTooLate(long occurrence, long now) {
        return options.startWithin()
                .filter(limit -> now - occurrence > limit.toMillis())
                .isPresent();
    }

    /** Returns whether the options skip a run that was given back, as they would if it had never been claimed. */
    boolean skips(JobRow.Run run, long now) {
        return !run.triggered()
                && (isTooLate(run.occurrence(), now) || hasEnoughDue(run.occurrence(), now, StartedOccurrences.NONE));
    }

    /** Bisects for the latest time after which enough occurrences are due, and returns the first of those. */
    private long oldestToCatchUp(long first, long now, StartedOccurrences started) {
        long enough = first;
        long tooFew = now;
        while (tooFew - enough > 1) {
            long middle = enough + (tooFew - enough) / 2;
            if (hasEnoughDue(middle, now, started)) {
                enough = middle;
            } else {
                tooFew = middle;
            }
        }
        return after(enough, started);
    }

    private boolean hasEnoughDue(long after, long now, StartedOccurrences started) {
        long time = after;
        for (int count = 0; count < options.catchUp() && time <= now; count++) {
            time = after(time, started);
        }
        return time <= now;
    }

    /** Returns the first later occurrence that may still start. */
    long after(long time, StartedOccurrences started) {
        long next = ask(time);
        for (StartedOccurrences.Span span = started.covering(next); span != null; span = started.covering(next)) {
            next = ask(span.to());
        }
        return next;
    }

    private long ask(long time) {
        Instant after = Instant.ofEpochMilli(time);
        Optional<Instant> answer = Objects.requireNonNull(schedule.next(after), "Schedule.next returned null");
        if (answer.isEmpty() || answer.get().isAfter(LAST)) {
            return JobRow.NEVER;
        }
        if (!answer.get().isAfter(after)) {
            throw new IllegalArgumentException(
                    "Schedule.next(" + after + ") returned " + answer.get() + ". It must return a later time");
        }
        return answer.get().plusNanos(999_999).toEpochMilli();
    }
}
