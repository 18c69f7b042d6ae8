package io.zab.recipes.internal.state;

import io.zab.recipes.internal.format.Answer;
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
        if (query instanceof Query.Holders ask) {
            return ifNameFits(
                    ask.kind(),
                    ask,
                    () -> Answer.of(parts.locks().holders(ask.name()).stream().map(View.Held::new)));
        } else if (query instanceof Query.LeaderOf ask) {
            return ifNameFits(
                    Kind.ELECTION,
                    ask,
                    () -> Answer.of(parts.locks().leaderOf(ask.name()).stream().map(View.Elected::new)));
        } else if (query instanceof Query.HoldExpiry ask) {
            return Answer.of(parts.locks().expiryNanos(ask.name(), ask.token()));
        } else if (query instanceof Query.CounterValue ask) {
            return ifNameFits(
                    Kind.COUNTER, ask, () -> Answer.of(parts.counters().valueOf(ask.name())));
        } else if (query instanceof Query.Remaining ask) {
            Object remaining = parts.latches().remaining(ask.name(), ask.count());
            return remaining instanceof Refusal refusal ? Answer.refused(refusal) : Answer.of((Integer) remaining);
        } else if (query instanceof Query.UsedBytes) {
            return Answer.of(state.usedBytes());
        } else if (query instanceof Query.NamespaceConflict ask) {
            return state.applications().answer(ask, 0);
        } else if (query instanceof Query.Versions ask) {
            return ConfigViews.versions(parts.config(), ask);
        }
        return aboutQueues(query);
    }

    private Answer aboutQueues(Query query) {
        QueueState queues = parts.queues();
        if (query instanceof Query.Statistics ask) {
            return ifNameFits(Kind.QUEUE, ask, () -> Answer.of(new View.Statistics(queues.stats(ask.name()))));
        } else if (query instanceof Query.DeadLetters ask) {
            return ifNameFits(Kind.QUEUE, ask, () -> QueueViews.deadLetters(queues, ask));
        } else if (query instanceof Query.QueueBounds ask) {
            return QueueViews.bounds(queues, ask.name());
        } else if (query instanceof Query.QueueLoad ask) {
            return ifNameFits(Kind.QUEUE, ask, () -> QueueViews.load(state, queues, ask.name(), ask.freeBytesMax()));
        } else if (query instanceof Query.Value ask) {
            return state.viewOf(ask.claim()) instanceof View.Taken taken
                            && taken.message().queue().equals(ask.name())
                    ? Answer.of(taken)
                    : Answer.NONE;
        }
        return aboutWorkAndJobs(query);
    }

    private Answer aboutWorkAndJobs(Query query) {
        WorkState work = parts.work();
        if (query instanceof Query.Assignments ask) {
            return ifNameFits(
                    Kind.WORK_GROUP,
                    ask,
                    () -> Answer.of(work.assignment(ask.name(), Integer.MAX_VALUE).stream()
                            .map(View.Assigned::new)));
        } else if (query instanceof Query.Namesake ask) {
            boolean inGroup = ask.name().equals(work.groupOf(ask.worker()));
            return Answer.of(inGroup && work.extension().hasOlderNamesake(ask.worker()) ? 1 : 0);
        } else if (query instanceof Query.JobInfo ask) {
            return Answer.of(parts.jobs().info(ask.name()));
        } else if (query instanceof Query.JobOwner ask) {
            return JobViews.owner(parts.jobs(), ask);
        } else if (query instanceof Query.RunExpiry ask) {
            return JobViews.expiry(parts.jobs(), ask.name(), ask.token());
        }
        return Answer.NONE;
    }

    private Answer ifNameFits(Kind kind, Query.Named query, Supplier<Answer> answer) {
        Refusal conflict = state.checkName(kind, query.name());
        return conflict != null ? Answer.refused(conflict) : answer.get();
    }
}
