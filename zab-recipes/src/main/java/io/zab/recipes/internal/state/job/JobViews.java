package io.zab.recipes.internal.state.job;

import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Origin;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import java.util.Optional;

/** Computes the jobs' views from a node's state. */
public final class JobViews {
    private JobViews() {}

    static View.Runner runner(JobState jobs, ClaimId claim, String name) {
        JobRow job = jobs.require(name);
        return new View.Runner(
                claim,
                job,
                jobs.runners.scheduleInForce(name, job),
                jobs.runners.placeOf(claim),
                jobs.runs.isRevoked(job.current().token()),
                Optional.ofNullable(jobs.extension().next(name, job)));
    }

    public static Answer owner(JobState jobs, Query.JobOwner query) {
        String name = query.name();
        Origin origin = query.origin().orElse(null);
        boolean known = jobs.knowsSchedule(name, query.schedule());
        Refusal refusal = jobs.owners.checkJoin(name, query.claimant(), origin, known);
        return refusal == null
                ? Answer.NONE
                : Answer.of(new View.ForeignOwner(
                        refusal, jobs.ownerOf(name).name(), jobs.owners.mayLapse(name, origin), known));
    }

    public static Answer expiry(JobState jobs, String name, long token) {
        return Answer.of(jobs.runs.isInProgress(name, token) ? jobs.runs.expiryNanos(name) : 0);
    }
}
