package io.zab.recipes.internal.process.job;

import io.zab.recipes.internal.format.command.Records;
import io.zab.MountHost;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.process.RecipeClient;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.Scheduler;
import io.zab.recipes.internal.state.job.JobState;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wall-clock time by which jobs are due: the time that a majority of the voters has reached. So a minority of wrong
 * clocks has no effect, even if it includes the leader's and this node's own.
 *
 * <p>A node with runners asks the voters for their clocks through the log, and carries the result forward on its
 * monotonic clock. A report is older than its arrival, so a delay can make the result late but not early. All methods
 * run under the client's monitor.
 */
final class VoterClock {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);
    /** Clocks that differ by no more than this count as equal. */
    private static final long TOLERANCE_MILLIS = 250;

    /** A smaller correction is not worth waking every runner. */
    private static final long CHANGE_MILLIS = 20;

    private static final long JUMP_MILLIS = 1_000;
    private static final long WARN_MILLIS = 5_000;
    private static final long SERVER_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPEAT_MIN_MILLIS = TimeUnit.SECONDS.toMillis(2);
    private static final long REPEAT_MAX_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /** An offset is a wall-clock time minus this node's monotonic time. The true one is at most {@code delay} more. */
    private record Sample(long offset, long delay) {}

    private static final class Round {
        final long id;
        final long beganAt;
        final Map<Integer, Sample> samples = new HashMap<>();
        /** Whether the question has been applied. Earlier reports may come from a replay of the log. */
        boolean open;

        Round(long id, long beganAt) {
            this.id = id;
            this.beganAt = beganAt;
        }
    }

    private final RecipeClient client;
    private final JobState jobs;
    private final Runnable onChange;
    private Scheduler.@Nullable Alarm watch;
    private @Nullable Round round;
    private Map<Integer, Sample> lastSamples = Map.of();
    private long rounds;
    private boolean known;
    private long offset;
    /** The offset of {@link #now} at the last call of {@link #onChange}. */
    private long announcedOffset;

    private long ownOffset;
    private long measuredAt;
    private long repeatAfter;
    private long backOff = REPEAT_MIN_MILLIS;
    private boolean warned;
    private boolean reporting;
    private boolean askedAgain;

    /** @param onChange called after the first measurement, and after each that changes the time */
    VoterClock(RecipeClient client, JobState jobs, Runnable onChange) {
        this.client = client;
        this.jobs = jobs;
        this.onChange = onChange;
    }

    boolean isKnown() {
        return known;
    }

    /** Returns Unix milliseconds. It is this node's own clock if that is right, so that tasks see no early start. */
    long now() {
        long measured = measured();
        long own = client.host().wallMillis();
        return bounded(Math.abs(own - measured) <= TOLERANCE_MILLIS ? own : measured);
    }

    long measured() {
        return steadyMillis() + offset;
    }

    private static long bounded(long time) {
        return Math.max(0, Math.min(JobRow.TIME_MAX, time));
    }

    private long steadyMillis() {
        return TimeUnit.NANOSECONDS.toMillis(client.scheduler().now());
    }

    /** Begins to measure, unless it does so already. Version 2 of the mount must be active. */
    void start() {
        if (watch == null) {
            ownOffset = client.host().wallMillis() - steadyMillis();
            watch = client.scheduler().after(WATCH_NANOS, this::watch);
            measure();
        }
    }

    void stop() {
        if (watch != null) {
            watch.cancel();
        }
        watch = null;
        round = null;
        known = false;
    }

    /** Measures again soon, because another node seems to have a different time. */
    void remeasureSoon() {
        repeatAfter = Math.min(repeatAfter, REPEAT_MIN_MILLIS);
    }

    private void watch() {
        watch = client.scheduler().after(WATCH_NANOS, this::watch);
        long own = client.host().wallMillis() - steadyMillis();
        if (round == null && Math.abs(own - ownOffset) > TOLERANCE_MILLIS) {
            ownOffset = own;
            measure();
        } else if (round == null && steadyMillis() - measuredAt >= repeatAfter) {
            measure();
        }
    }

    // ---- Asking

    private void measure() {
        Round begun = new Round(client.settings().processId() + ++rounds, steadyMillis());
        round = begun;
        if (client.isRemote()) {
            askServer(begun);
        } else {
            ask(begun);
        }
    }

    /** A client takes the time that its server has measured. That writes nothing, so it asks often. */
    private void askServer(Round asked) {
        long began = steadyMillis();
        client.views().fetch(new Query.Time(), (result, failure) -> {
            if (!asked.equals(round)) {
                return;
            }
            if (result instanceof Answer answer && !answer.isEmpty()) {
                long now = steadyMillis();
                adopt(asked, List.of(new Sample(bounded(answer.amount()) - now, now - began)), 1);
                remeasureSoon();
            } else {
                client.scheduler().after(SERVER_RETRY_NANOS, () -> askServer(asked));
            }
        });
    }

    private void ask(Round asked) {
        long wait = client.settings().timeouts().followerTimeout().toNanos();
        propose(
                new JobCommand.AskTime(asked.id),
                client.settings().proposeTimeout(),
                (result, failure) -> client.scheduler().after(wait, () -> {
                    if (asked.equals(round) && !conclude(asked, false)) {
                        ask(asked);
                    }
                }));
    }

    void afterRecord() {
        JobCommand command = jobs.takeTimeCommand();
        Round current = round;
        if (command instanceof JobCommand.AskTime ask) {
            reportLater();
            if (current != null && current.id == ask.round()) {
                current.open = true;
            }
        } else if (command instanceof JobCommand.ReportTime report && current != null && current.open) {
            long now = steadyMillis();
            current.samples.put(
                    client.state().proposer(), new Sample(bounded(report.time()) - now, now - current.beganAt));
            conclude(current, true);
        } else if (command instanceof JobCommand.ReportTime report && known) {
            // A report for another node shows whether that voter's clock has been set since the last round.
            Sample last = lastSamples.get(client.state().proposer());
            long expected = steadyMillis() + (last == null ? offset : last.offset);
            if (Math.abs(bounded(report.time()) - expected) > JUMP_MILLIS) {
                remeasureSoon();
            }
        }
    }

    /** Ends the round if all voters, or else a majority, have reported. Returns whether it did. */
    private boolean conclude(Round ending, boolean needsAll) {
        Set<Integer> voters = client.host().voters();
        int majority = voters.size() / 2 + 1;
        List<Sample> samples = voters.stream()
                .filter(ending.samples::containsKey)
                .map(ending.samples::get)
                .toList();
        if (samples.size() < majority || (needsAll && samples.size() < voters.size())) {
            return false;
        }
        adopt(ending, samples, majority);
        return true;
    }

    private void adopt(Round ending, List<Sample> samples, int majority) {
        // If a majority of the clocks is right, the true time lies between these bounds.
        long earliest = samples.stream().mapToLong(Sample::offset).sorted().toArray()[samples.size() - majority];
        long latest = samples.stream()
                .mapToLong(sample -> sample.offset + sample.delay)
                .sorted()
                .toArray()[majority - 1];
        if (!known || offset < earliest || offset > latest) {
            offset = earliest;
        }
        boolean precise = latest - earliest <= TOLERANCE_MILLIS;
        repeatAfter = precise ? REPEAT_MAX_MILLIS : backOff;
        backOff = precise ? REPEAT_MIN_MILLIS : Math.min(REPEAT_MAX_MILLIS, 2 * backOff);
        measuredAt = steadyMillis();
        lastSamples = ending.samples;
        long change = now() - measuredAt - announcedOffset;
        boolean first = !known;
        known = true;
        round = null;
        if (precise) {
            warnIfOwnClockIsWrong();
        }
        if (first || Math.abs(change) > CHANGE_MILLIS) {
            announcedOffset += change;
            onChange.run();
        }
    }

    private void warnIfOwnClockIsWrong() {
        long error = client.host().wallMillis() - steadyMillis() - offset;
        boolean wrong = Math.abs(error) > WARN_MILLIS;
        if (wrong && !warned) {
            LOG.warn(
                    "The wall clock of this node is {} s {} most voters. Jobs follow the voters. Correct the clock",
                    Math.abs(error) / 1000,
                    error > 0 ? "ahead of" : "behind");
        }
        warned = wrong;
    }

    // ---- Reporting

    /** One report answers all questions that were applied before it was made. */
    private void reportLater() {
        askedAgain = true;
        if (!reporting) {
            reporting = true;
            client.scheduler().after(0, () -> client.gate(Feature.JOBS).whenOpen(this::report));
        }
    }

    private void report(@Nullable RuntimeException closed) {
        askedAgain = false;
        if (closed != null
                || !client.host().voters().contains(client.settings().self().value())) {
            reporting = false;
            return;
        }
        propose(
                new JobCommand.ReportTime(client.host().wallMillis()),
                client.settings().timeouts().followerTimeout(),
                (result, failure) -> {
                    reporting = false;
                    if (askedAgain) {
                        reportLater();
                    }
                });
    }

    private void propose(JobCommand command, Duration deadline, RecipeHost.Completion completion) {
        client.host().propose(Records.encode(command), MountHost.Lane.URGENT, deadline, completion);
    }
}
