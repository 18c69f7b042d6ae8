package io.zab.recipes.internal.state.job;

import io.zab.Codec;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.UnlaunchedRunCommand;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What mount version 3 adds to {@link JobState}: a process gives back a run that it claimed but whose task it never
 * called, and any runner then claims that run again.
 *
 * <p>Only the claiming process knows that, and it may be cut off for longer than its session lasts. So each job remembers
 * its last few runs that ended with their runners. The occurrence stays marked as started, and the next claim removes the
 * entry, so the task is still called at most once.
 */
public final class UnlaunchedRuns extends RecipeState<UnlaunchedRunCommand> {
    private static final int ENTRIES_MAX = 8;

    private record Entry(JobRow.Run run, boolean givenBack) {}

    private record Row(List<Entry> entries) {}

    private final Table<String, Row> rows = new Table<>(
            Codec.strings(),
            Codec.records(Row.class),
            (name, row) -> row.entries().size() * Charges.ofRow(name));
    private final JobState jobs;
    private final JobRuns runs;

    UnlaunchedRuns(ReplicatedState state, JobState jobs, JobRuns runs) {
        super(state, UnlaunchedRunCommand.class);
        this.jobs = jobs;
        this.runs = runs;
    }

    private List<Entry> entries(String name) {
        Row row = rows.get(name);
        return row == null ? List.of() : row.entries();
    }

    /** Returns the oldest run that was given back and may be claimed now. A pause holds back all but triggered runs. */
    JobRow.@Nullable Run next(String name, JobRow job) {
        return entries(name).stream()
                .filter(Entry::givenBack)
                .map(Entry::run)
                .filter(run -> run.triggered() || !job.agenda().paused())
                .min(Comparator.comparingLong(JobRow.Run::occurrence))
                .orElse(null);
    }

    @Override
    protected Result apply(UnlaunchedRunCommand command) {
        return switch (command) {
            case UnlaunchedRunCommand.GiveBack back -> Result.of(giveBack(back));
            case UnlaunchedRunCommand.Reclaim reclaim -> reclaim(reclaim);
        };
    }

    private boolean giveBack(UnlaunchedRunCommand.GiveBack back) {
        String name = back.name();
        JobRow job = jobs.job(name);
        if (job == null) {
            return false;
        }
        if (covers(back, job.current())) {
            if (runs.isRevoked(job.current().token())) {
                runs.endUnreportedRun(name);
                return false;
            }
            add(name, job.current(), true);
            runs.setCurrent(name, JobRow.Run.NONE);
            return true;
        }
        for (Entry entry : entries(name)) {
            if (!entry.givenBack() && covers(back, entry.run())) {
                forget(name, entry.run()::equals);
                add(name, entry.run(), true);
                runs.setCurrent(name, job.current());
                return true;
            }
        }
        return false;
    }

    private boolean covers(UnlaunchedRunCommand.GiveBack back, JobRow.Run run) {
        return run.peer() == state.proposer()
                && run.runner().equals(back.runner())
                && back.firstToken() <= run.token()
                && run.token() <= back.lastToken();
    }

    private Result reclaim(UnlaunchedRunCommand.Reclaim reclaim) {
        Refusal refusal = JobRuns.checkTime(reclaim.time());
        if (refusal != null) {
            return refusal;
        }
        JobRunners.Runner runner = runs.entitled(reclaim.runner(), reclaim.revision());
        JobRow job = runner == null ? null : jobs.job(runner.name());
        if (runner == null || job == null || job.current().exists()) {
            return Result.FALSE;
        }
        JobRow.Run run = next(runner.name(), job);
        if (run == null || run.token() != reclaim.token()) {
            return Result.FALSE;
        }
        forget(runner.name(), run::equals);
        JobRow.Run claimed = new JobRow.Run(
                reclaim.runner(),
                state.proposer(),
                state.zxid(),
                run.occurrence(),
                reclaim.time(),
                run.attempt(),
                run.triggered());
        runs.setCurrent(runner.name(), reclaim.skip() ? JobRow.Run.NONE : claimed);
        return Result.TRUE;
    }

    /** Remembers a run that ends with its runner, whose process may yet give it back. */
    void onRunnerLost(String name, JobRow.Run run) {
        if (state.has(Feature.UNLAUNCHED_RUNS) && !runs.isRevoked(run.token())) {
            add(name, run, false);
        }
    }

    private void add(String name, JobRow.Run run, boolean givenBack) {
        List<Entry> entries = new ArrayList<>(entries(name));
        entries.add(new Entry(run, givenBack));
        if (entries.size() > ENTRIES_MAX) {
            entries.remove(entries.stream()
                    .filter(entry -> !entry.givenBack())
                    .findFirst()
                    .orElse(entries.getFirst()));
        }
        rows.put(name, new Row(List.copyOf(entries)));
    }

    void forget(String name, Predicate<JobRow.Run> condition) {
        List<Entry> kept = entries(name).stream()
                .filter(entry -> !condition.test(entry.run()))
                .toList();
        if (kept.isEmpty()) {
            rows.remove(name);
        } else {
            rows.put(name, new Row(kept));
        }
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(rows);
    }
}
