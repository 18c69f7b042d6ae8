package io.zab.recipes.internal.remote;

import io.zab.recipes.Overview;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.StatusView;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.process.Views;
import io.zab.recipes.queue.QueueStats;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds an {@link Overview} from a server's answer. */
final class RemoteOverview {
    private static final Overview EMPTY = new Overview(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            new Overview.Totals(Map.of(), Map.of(), new QueueStats(0, 0, 0, 0, 0), Map.of(), 0),
            new Overview.JobTotals(Map.of(), 0, 0, Map.of()),
            false);

    private RemoteOverview() {}

    /** Returns an empty overview until the server has answered. */
    static Overview read(Views views, Namespace namespace, @Nullable Set<String> listed) {
        Query query = new Query.Summary(
                namespace.prefix(), Optional.ofNullable(listed).map(List::copyOf));
        return join(views.recent(query, Duration.ZERO), namespace).orElse(EMPTY);
    }

    private static Optional<Overview> join(Answer answer, Namespace namespace) {
        return answer.first(View.Totals.class)
                .map(totals -> new Overview(
                        answer.all(View.LockSummary.class)
                                .map(lock ->
                                        new Overview.Lock(lock.name(), lock.kind(), lock.holders(), lock.waiters()))
                                .toList(),
                        answer.all(View.QueueSummary.class)
                                .map(queue -> new Overview.Queue(queue.name(), queue.stats(), queue.leased()))
                                .toList(),
                        answer.all(View.GroupSummary.class)
                                .map(group ->
                                        new Overview.Group(group.name(), group.owned(), group.unowned(), group.items()))
                                .toList(),
                        answer.all(View.JobInfo.class)
                                .map(job -> StatusView.of(job, namespace))
                                .toList(),
                        new Overview.Totals(
                                totals.holders(),
                                totals.waiters(),
                                totals.messages(),
                                totals.owned(),
                                totals.unowned()),
                        new Overview.JobTotals(totals.running(), totals.paused(), totals.undeployed(), totals.runs()),
                        totals.truncated()));
    }
}
