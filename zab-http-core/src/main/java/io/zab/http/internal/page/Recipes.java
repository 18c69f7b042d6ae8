package io.zab.http.internal.page;

import io.zab.PeerId;
import io.zab.recipes.Overview;
import io.zab.recipes.internal.node.console.ScheduleText;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.work.Assignment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The locks, queues, work groups and jobs in one node's replica, with their owners.
 *
 * @param current whether the node was serving, so that its replica was up to date
 * @param truncated whether some of them are left out
 * @param locks the locks that are held or awaited
 * @param queues the queues
 * @param groups the work groups
 * @param jobs the scheduled jobs. The page does not use them, but releases have served them.
 */
public record Recipes(
        boolean current, boolean truncated, List<Lock> locks, List<Queue> queues, List<Group> groups, List<Job> jobs) {
    /** The most work items to list by name, over all groups. The others are only counted. */
    static final int ITEMS_MAX = 200;

    /** How many holds, requests, messages or items one node has. */
    public record Share(int node, int count) {}

    /** A lock, with the nodes that hold it and those that wait for it. */
    public record Lock(String name, List<Share> holders, List<Share> waiters) {}

    /** The messages of a queue by state, and the leased ones by node. */
    public record Queue(String name, long ready, long delayed, long dead, List<Share> leased) {}

    /** A work group: the number of its items by owner and without one, and the first items. */
    public record Group(String name, List<Share> owned, int unowned, List<Item> items) {}

    /** A work item; {@code owner} is null while it has none. */
    public record Item(String name, @Nullable Integer owner) {}

    /**
     * A job. Times are in milliseconds since 1970.
     *
     * @param runningOn the node that runs it now, or null
     * @param last the scheduled time of the last run that has ended, or null
     */
    public record Job(
            String name,
            String schedule,
            boolean paused,
            boolean deployed,
            @Nullable Integer runningOn,
            @Nullable Long next,
            @Nullable Long last,
            @Nullable String outcome,
            @Nullable String failure) {}

    static Recipes of(Overview overview, boolean current) {
        List<Group> groups = new ArrayList<>();
        int capacity = ITEMS_MAX;
        for (Overview.Group group : overview.workGroups()) {
            List<Item> items =
                    group.items().stream().limit(capacity).map(Recipes::item).toList();
            capacity -= items.size();
            groups.add(new Group(group.name(), shares(group.owned()), group.unowned(), items));
        }
        return new Recipes(
                current,
                overview.truncated(),
                overview.locks().stream()
                        .map(lock -> new Lock(lock.name(), shares(lock.holders()), shares(lock.waiters())))
                        .toList(),
                overview.queues().stream().map(Recipes::queue).toList(),
                List.copyOf(groups),
                overview.jobs().stream().map(Recipes::job).toList());
    }

    private static Job job(JobStatus job) {
        Optional<JobStatus.Run> last = job.lastRun();
        return new Job(
                job.name(),
                ScheduleText.of(job.schedule()),
                job.isPaused(),
                !job.nodes().isEmpty(),
                job.currentRun().map(run -> run.node().value()).orElse(null),
                job.nextTime().map(Instant::toEpochMilli).orElse(null),
                last.map(run -> run.scheduledTime().toEpochMilli()).orElse(null),
                last.flatMap(JobStatus.Run::outcome).map(Enum::name).orElse(null),
                last.flatMap(JobStatus.Run::failure).orElse(null));
    }

    private static Item item(Assignment item) {
        return new Item(item.item(), item.owner().map(PeerId::value).orElse(null));
    }

    private static Queue queue(Overview.Queue queue) {
        QueueStats stats = queue.stats();
        return new Queue(queue.name(), stats.ready(), stats.delayed(), stats.dead(), shares(queue.leased()));
    }

    private static List<Share> shares(Map<PeerId, Integer> counts) {
        return counts.entrySet().stream()
                .map(entry -> new Share(entry.getKey().value(), entry.getValue()))
                .toList();
    }

    /** Returns the same content, marked as possibly out of date. */
    public Recipes stale() {
        return new Recipes(false, truncated, locks, queues, groups, jobs);
    }
}
