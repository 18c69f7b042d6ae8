package io.zab.recipes.internal.node;

import io.zab.recipes.Overview;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.job.JobStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Splits an {@link Overview} into the parts of an answer. */
final class OverviewViews {
    private OverviewViews() {}

    static Answer answer(RecipeNode node, Query.Summary query) {
        Namespace namespace;
        try {
            namespace = new Namespace(query.name().replaceFirst(":$", ""));
        } catch (IllegalArgumentException _) {
            return Answer.refused(Refusal.invalid(Checks.quote(query.name()) + " is not the prefix of a namespace"));
        }
        Set<String> listed = query.listed().map(TreeSet::new).orElse(null);
        Overview overview = node.process().views().overview(namespace, listed);
        List<View> parts = new ArrayList<>();
        Overview.Totals totals = overview.totals();
        Overview.JobTotals jobs = overview.jobTotals();
        Map<JobStatus.Outcome, Long> runs = new TreeMap<>();
        for (JobStatus.Outcome outcome : JobStatus.Outcome.values()) {
            runs.put(outcome, jobs.runs(outcome));
        }
        parts.add(new View.Totals(
                totals.holders(),
                totals.waiters(),
                totals.messages(),
                totals.owned(),
                totals.unowned(),
                jobs.running(),
                jobs.paused(),
                jobs.undeployed(),
                runs,
                overview.truncated()));
        overview.locks()
                .forEach(lock ->
                        parts.add(new View.LockSummary(lock.name(), lock.kind(), lock.holders(), lock.waiters())));
        overview.queues()
                .forEach(queue -> parts.add(new View.QueueSummary(queue.name(), queue.stats(), queue.leased())));
        overview.workGroups()
                .forEach(group ->
                        parts.add(new View.GroupSummary(group.name(), group.owned(), group.unowned(), group.items())));
        overview.jobs()
                .forEach(job ->
                        parts.add(Objects.requireNonNull(node.parts().jobs().info(namespace.full(job.name())))));
        return new Answer(parts);
    }
}
