package io.zab.recipes.internal.node;

import io.zab.MountHost;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.job.VoterClock;
import io.zab.recipes.internal.state.RecipeParts;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Measures the voters' time by asking for their clocks through the log, and reports this voter's own. */
final class VoterPoll extends VoterClock {
    private static final long JUMP_MILLIS = 1_000;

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

    private Map<Integer, Sample> lastSamples = Map.of();

    private boolean reporting;

    private boolean askedAgain;
    private @Nullable Round round;
    private final RecipeParts parts;

    VoterPoll(RecipeProcess process, RecipeParts parts, Runnable onChange) {
        super(process, onChange);
        this.parts = parts;
    }

    @Override
    protected void begin(long id) {
        round = new Round(id, steadyMillis());
        ask(round);
    }

    private void ask(Round asked) {
        long wait = process.settings().timeouts().followerTimeout().toNanos();
        propose(
                new JobCommand.AskTime(asked.id),
                process.settings().proposeTimeout(),
                (_, _) -> process.scheduler().after(wait, () -> {
                    if (isMeasuring(asked.id) && !conclude(asked, false)) {
                        ask(asked);
                    }
                }));
    }

    @Override
    protected void afterRecord() {
        Round current = round != null && isMeasuring(round.id) ? round : null;
        switch (parts.jobs().takeTimeCommand()) {
            case JobCommand.AskTime ask -> {
                reportLater();
                if (current != null && current.id == ask.round()) {
                    current.open = true;
                }
            }
            case JobCommand.ReportTime(long time) -> onReport(bounded(time), current);
            case null -> {}
        }
    }

    private void onReport(long time, @Nullable Round current) {
        if (current != null && current.open) {
            long now = steadyMillis();
            current.samples.put(parts.state().proposer(), new Sample(time - now, now - current.beganAt));
            conclude(current, true);
        } else if (isKnown()) {
            // A report for another node shows whether that voter's clock has been set since the last round.
            Sample last = lastSamples.get(parts.state().proposer());
            long expected = last == null ? measured() : steadyMillis() + last.offset();
            if (Math.abs(time - expected) > JUMP_MILLIS) {
                remeasureSoon();
            }
        }
    }

    /** Ends the round if all voters, or else a majority, have reported. Returns whether it did. */
    private boolean conclude(Round ending, boolean needsAll) {
        Set<Integer> voters = process.host().voters();
        int majority = voters.size() / 2 + 1;
        List<Sample> samples = voters.stream()
                .filter(ending.samples::containsKey)
                .map(ending.samples::get)
                .toList();
        if (samples.size() < majority || (needsAll && samples.size() < voters.size())) {
            return false;
        }
        lastSamples = ending.samples;
        adopt(samples, majority);
        return true;
    }

    /** One report answers all questions that were applied before it was made. */
    private void reportLater() {
        askedAgain = true;
        if (!reporting) {
            reporting = true;
            process.scheduler().after(0, this::report);
        }
    }

    private void report() {
        askedAgain = false;
        if (process.isClosed()
                || !process.host().voters().contains(process.settings().self().value())) {
            reporting = false;
            return;
        }
        propose(
                new JobCommand.ReportTime(process.host().wallMillis()),
                process.settings().timeouts().followerTimeout(),
                (_, _) -> {
                    reporting = false;
                    if (askedAgain) {
                        reportLater();
                    }
                });
    }

    private void propose(JobCommand command, Duration deadline, RecipeHost.Completion completion) {
        process.host().propose(Records.encode(command), MountHost.Lane.URGENT, deadline, completion);
    }
}
