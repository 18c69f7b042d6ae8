package io.zab.recipes.internal.view;

import io.zab.recipes.Overview;
import io.zab.recipes.internal.Engine;
import io.zab.recipes.internal.job.JobViews;
import io.zab.recipes.internal.namespace.Namespace;
import io.zab.recipes.internal.state.Checks;
import io.zab.recipes.internal.state.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Splits an {@link Overview} into the parts of an answer, and joins them again. */
public final class OverviewViews {
    private OverviewViews() {}

    static Answer answer(Engine node, Query.Summary query) {
        Namespace namespace;
        try {
            namespace = new Namespace(query.name().replaceFirst(":$", ""));
        } catch (IllegalArgumentException e) {
            return Answer.refused(Refusal.invalid(Checks.quote(query.name()) + " is not the prefix of a namespace"));
        }
        Set<String> listed = query.listed().map(TreeSet::new).orElse(null);
        Overview overview = node.overview(namespace, name -> listed == null || listed.contains(name));
        List<View> parts = new ArrayList<>();
        parts.add(new View.Totals(overview.totals(), overview.jobTotals(), overview.truncated()));
        overview.locks().forEach(lock -> parts.add(new View.LockSummary(lock)));
        overview.queues().forEach(queue -> parts.add(new View.QueueSummary(queue)));
        overview.workGroups().forEach(group -> parts.add(new View.GroupSummary(group)));
        overview.jobs()
                .forEach(job -> parts.add(Objects.requireNonNull(node.jobState().info(namespace.full(job.name())))));
        return new Answer(parts);
    }

    public static Optional<Overview> join(Answer answer, Namespace namespace) {
        return answer.first(View.Totals.class)
                .map(totals -> new Overview(
                        answer.all(View.LockSummary.class)
                                .map(View.LockSummary::lock)
                                .toList(),
                        answer.all(View.QueueSummary.class)
                                .map(View.QueueSummary::queue)
                                .toList(),
                        answer.all(View.GroupSummary.class)
                                .map(View.GroupSummary::group)
                                .toList(),
                        answer.all(View.JobInfo.class)
                                .map(job -> JobViews.status(job, namespace))
                                .toList(),
                        totals.totals(),
                        totals.jobs(),
                        totals.truncated()));
    }
}
