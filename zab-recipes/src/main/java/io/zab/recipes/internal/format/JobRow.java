package io.zab.recipes.internal.format;

import io.zab.recipes.job.JobStatus.Outcome;
import java.util.List;

/**
 * The stored state of one job. Times are Unix milliseconds.
 *
 * @param revision the zxid of the last change to its agenda or its runs
 * @param schedules the descriptions of its latest schedules, ordered by their first use, newest first
 */
public record JobRow(
        long revision, List<String> schedules, Agenda agenda, StartedOccurrences started, Run current, Past past) {
    /** Stands for a time that is absent. It is later than every real time. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The end of the year 9999. */
    public static final long TIME_MAX = 253_402_300_799_999L;

    public static final JobRow NEW =
            new JobRow(0, List.of(), new Agenda("", NEVER, false, false), StartedOccurrences.NONE, Run.NONE, Past.NONE);

    /**
     * What is to start next.
     *
     * @param schedule the schedule that {@code next} comes from; empty if a runner has yet to compute it
     */
    public record Agenda(String schedule, long next, boolean paused, boolean triggered) {
        public Agenda withNext(String ofSchedule, long time) {
            return new Agenda(ofSchedule, time, paused, triggered);
        }

        public Agenda withPaused(boolean value) {
            return new Agenda(schedule, next, value, triggered);
        }

        public Agenda withTriggered(boolean value) {
            return new Agenda(schedule, next, paused, value);
        }
    }

    /** @param token the zxid of the record that started it */
    public record Run(
            ClaimId runner, int peer, long token, long occurrence, long startedAt, int attempt, boolean triggered) {
        public static final Run NONE = new Run(ClaimId.NONE, 0, 0, 0, 0, 0, false);

        public boolean exists() {
            return token != 0;
        }

        public boolean hasSameOccurrence(Run other) {
            return occurrence == other.occurrence && triggered == other.triggered;
        }
    }

    /** The last run that has ended, and the counts of all such runs. */
    public record Past(
            Run run,
            Outcome outcome,
            long endedAt,
            String failure,
            long succeededAt,
            long succeeded,
            long failed,
            long interrupted) {
        public static final Past NONE = new Past(Run.NONE, Outcome.SUCCEEDED, NEVER, "", NEVER, 0, 0, 0);

        public Past with(Run ended, Outcome how, long time, String why) {
            return new Past(
                    ended,
                    how,
                    time,
                    why,
                    how == Outcome.SUCCEEDED ? time : succeededAt,
                    succeeded + (how == Outcome.SUCCEEDED ? 1 : 0),
                    failed + (how == Outcome.FAILED ? 1 : 0),
                    interrupted + (how == Outcome.INTERRUPTED ? 1 : 0));
        }

        public long count(Outcome of) {
            return switch (of) {
                case SUCCEEDED -> succeeded;
                case FAILED -> failed;
                case INTERRUPTED -> interrupted;
            };
        }
    }

    public JobRow withAgenda(long zxid, Agenda changed) {
        return new JobRow(zxid, schedules, changed, started, current, past);
    }

    public static String named(String name) {
        return "job " + Checks.quote(name);
    }

    public static Refusal unknown(String name) {
        return new Refusal(Refusal.Cause.NOT_FOUND, "there is no " + named(name) + ". Check the name");
    }
}
