package io.zab.recipes.internal.state;

import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.state.config.ConfigViews;
import io.zab.recipes.internal.state.job.JobViews;
import io.zab.recipes.internal.state.queue.QueueState;
import io.zab.recipes.internal.state.queue.QueueViews;
import io.zab.recipes.internal.state.work.WorkState;
import java.util.function.Supplier;

/** Answers queries from the state. No answer throws, whatever the query's components are. */
public final class Queries {
    private final RecipeParts parts;
    private final ReplicatedState state;

    public Queries(RecipeParts parts) {
        this.parts = parts;
        this.state = parts.state();
    }

    /** Returns {@link Answer#NONE} for a query whose answer is not in the state, or is a stream of {@link ConfigViews}. */
    public Answer answer(Query query) {
        QueueState queues = parts.queues();
        WorkState work = parts.work();
        return switch (query) {
            case Query.Holders ask ->
                ifNameFits(
                        ask.kind(),
                        ask,
                        () -> Answer.of(
                                parts.locks().holders(ask.name()).stream().map(View.Held::new)));
            case Query.LeaderOf ask ->
                ifNameFits(
                        Kind.ELECTION,
                        ask,
                        () -> Answer.of(
                                parts.locks().leaderOf(ask.name()).stream().map(View.Elected::new)));
            case Query.HoldExpiry(String name, long token) ->
                Answer.of(parts.locks().expiryNanos(name, token));
            case Query.CounterValue ask ->
                ifNameFits(Kind.COUNTER, ask, () -> Answer.of(parts.counters().valueOf(ask.name())));
            case Query.Remaining(String name, int count) -> parts.latches().remaining(name, count);
            case Query.UsedBytes _ -> Answer.of(state.usedBytes());
            case Query.NamespaceConflict ask -> state.applications().answer(ask, 0);
            case Query.Versions ask -> ConfigViews.versions(parts.config(), ask);
            case Query.Statistics ask ->
                ifNameFits(Kind.QUEUE, ask, () -> Answer.of(new View.Statistics(queues.stats(ask.name()))));
            case Query.DeadLetters ask -> ifNameFits(Kind.QUEUE, ask, () -> QueueViews.deadLetters(queues, ask));
            case Query.QueueBounds(String name) -> QueueViews.bounds(queues, name);
            case Query.QueueLoad ask ->
                ifNameFits(Kind.QUEUE, ask, () -> QueueViews.load(state, queues, ask.name(), ask.freeBytesMax()));
            case Query.Value(String name, ClaimId claim) ->
                state.viewOf(claim) instanceof View.Taken taken
                                && taken.message().queue().equals(name)
                        ? Answer.of(taken)
                        : Answer.NONE;
            case Query.Assignments ask ->
                ifNameFits(
                        Kind.WORK_GROUP,
                        ask,
                        () -> Answer.of(work.assignment(ask.name(), Integer.MAX_VALUE).stream()
                                .map(View.Assigned::new)));
            case Query.Namesake(String name, ClaimId worker) ->
                Answer.of(name.equals(work.groupOf(worker)) && work.extension().hasOlderNamesake(worker) ? 1 : 0);
            case Query.JobInfo(String name) -> Answer.of(parts.jobs().info(name));
            case Query.JobOwner ask -> JobViews.owner(parts.jobs(), ask);
            case Query.RunExpiry(String name, long token) -> JobViews.expiry(parts.jobs(), name, token);
            case Query.Entries _, Query.Changes _, Query.Prefix _, Query.Summary _, Query.Time _, Query.LimitBytes _ ->
                Answer.NONE;
        };
    }

    private Answer ifNameFits(Kind kind, Query.Named query, Supplier<Answer> answer) {
        Refusal conflict = state.checkName(kind, query.name());
        return conflict != null ? Answer.refused(conflict) : answer.get();
    }
}
