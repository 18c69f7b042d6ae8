package io.zab.recipes.sim;

import io.zab.Codec;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.format.command.UnlaunchedRunCommand;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks that only {@code catchUp} passes over a planned occurrence, and that the task of each claimed run is called. A
 * run is excused if its process ends or an operator releases it.
 */
final class JobProgress {
    private static final Codec<JobCommand> JOBS = Codec.records(JobCommand.class);
    private static final Codec<UnlaunchedRunCommand> UNLAUNCHED = Codec.records(UnlaunchedRunCommand.class);

    private record Owed(JobRow.Run run, SimNode node) {}

    private final RecipeRun run;
    private final long periodMillis;
    private final int catchUp;
    private final Map<Long, Owed> owedByToken = new TreeMap<>();
    private final Set<Long> givenBackTokens = new HashSet<>();
    private JobRow before;

    JobProgress(RecipeRun run, long periodMillis, int catchUp) {
        this.run = run;
        this.periodMillis = periodMillis;
        this.catchUp = catchUp;
    }

    void onLaunch(long token) {
        owedByToken.remove(token);
    }

    void afterRecord(LogEntry entry, JobRow job) {
        if (Boolean.TRUE.equals(entry.result())) {
            JobCommand command = entry.command(LogEntry.JOBS, JOBS);
            if (command instanceof JobCommand.Revoke revoke) {
                owedByToken.remove(revoke.token());
            } else if (command instanceof JobCommand.Start start && start.cause() == JobCommand.Cause.SCHEDULE) {
                checkPassedOver(start, job);
            } else if (entry.command(LogEntry.UNLAUNCHED_RUNS, UNLAUNCHED) instanceof UnlaunchedRunCommand.GiveBack) {
                onGiveBack(job);
            } else if (entry.command(LogEntry.UNLAUNCHED_RUNS, UNLAUNCHED)
                    instanceof UnlaunchedRunCommand.Reclaim reclaim) {
                run.count(Activity.GIVEN_BACK_JOB_RUNS);
                Owed owed = owedByToken.remove(reclaim.token());
                if (reclaim.skip() && owed != null) {
                    checkSkip(owed.run().occurrence(), reclaim.time());
                }
            }
        }
        if (job.current().token() == entry.zxid()) {
            onClaim(job.current());
        }
        before = job;
    }

    /** A run that had already ended with its runner counts as an attempt, so only one that was in progress can be repeated. */
    private void onGiveBack(JobRow job) {
        if (before.current().exists() && !job.current().exists()) {
            givenBackTokens.add(before.current().token());
        }
    }

    private void checkPassedOver(JobCommand.Start start, JobRow job) {
        long planned = before.agenda().next();
        if (planned < start.occurrence()
                && before.agenda().schedule().equals(job.agenda().schedule())
                && before.started().spans().stream().allMatch(span -> span.to() < planned)) {
            checkSkip(start.occurrence() - periodMillis, start.time());
        }
    }

    private void checkSkip(long occurrence, long time) {
        run.check(
                time >= occurrence + catchUp * periodMillis,
                "DueOccurrencesRun",
                "%d was skipped at %d",
                occurrence,
                time);
    }

    private void onClaim(JobRow.Run claimed) {
        owedByToken
                .values()
                .removeIf(owed -> replaces(
                        claimed, owed.run(), givenBackTokens.contains(owed.run().token())));
        long nonce = run.reference()
                .state()
                .sessions()
                .get(claimed.runner().session())
                .nonce();
        for (SimNode node : run.openNodes()) {
            // A session's nonce is its process's random id plus a small count.
            long count = nonce - node.zab().process().settings().processId();
            if (node.id() == run.clients.homeOf(claimed.peer()) && count > 0 && count < 10_000) {
                owedByToken.put(claimed.token(), new Owed(claimed, node));
            }
        }
    }

    /** A retry takes the place of the earlier attempts, and of the same attempt only if that was given back. */
    static boolean replaces(JobRow.Run claimed, JobRow.Run owed, boolean givenBack) {
        boolean repeats = claimed.attempt() > 1 && owed.attempt() == claimed.attempt();
        return owed.hasSameOccurrence(claimed) && (owed.attempt() < claimed.attempt() || (repeats && givenBack));
    }

    /** Describes a run that was claimed by this zxid and is still owed; null if there is none. */
    String owedThrough(long zxid) {
        return owedByToken.values().stream()
                .filter(owed -> owed.run().token() <= zxid && owed.node().isOpen())
                .map(owed -> owed + " was claimed but never launched")
                .findFirst()
                .orElse(null);
    }
}
