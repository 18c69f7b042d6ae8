package io.zab.recipes;

import io.zab.PeerId;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.work.Assignment;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The cluster's locks, queues, work groups and jobs as one node has applied them, for metrics and status pages. Immutable.
 * {@link Coordination#overview()} returns it.
 *
 * <p>Each list is sorted by name and has at most {@link #ENTRIES_MAX} entries. The totals cover everything, listed or
 * not. A recipe appears only while it is in use, and a job until it is removed. The state may be stale, so never use it to decide who holds a lock.
 */
public final class Overview {
    /** The most entries in each list. */
    public static final int ENTRIES_MAX = 100;

    /** The kinds of recipe that have holders and waiters. */
    public enum LockKind {
        LOCK,
        READ_WRITE_LOCK,
        SEMAPHORE,
        /** The holder is the election's leader, and the waiters are the other candidates. */
        ELECTION
    }

    /** A lock, read-write lock, semaphore or election. */
    public static final class Lock {
        private final String name;
        private final LockKind kind;
        private final SortedMap<PeerId, Integer> holders;
        private final SortedMap<PeerId, Integer> waiters;

        /** Creates an entry. */
        public Lock(String name, LockKind kind, Map<PeerId, Integer> holders, Map<PeerId, Integer> waiters) {
            this.name = name;
            this.kind = kind;
            this.holders = copy(holders);
            this.waiters = copy(waiters);
        }

        /** Returns its name. */
        public String name() {
            return name;
        }

        /** Returns its kind. */
        public LockKind kind() {
            return kind;
        }

        /** Returns the number of holds on each node that has any. */
        public SortedMap<PeerId, Integer> holders() {
            return holders;
        }

        /** Returns the number of waiting requests on each node that has any. */
        public SortedMap<PeerId, Integer> waiters() {
            return waiters;
        }
    }

    /** A queue. */
    public static final class Queue {
        private final String name;
        private final QueueStats stats;
        private final SortedMap<PeerId, Integer> leased;

        /** Creates an entry that attributes no leased message to a node. */
        public Queue(String name, QueueStats stats) {
            this(name, stats, Map.of());
        }

        /** Creates an entry. */
        public Queue(String name, QueueStats stats, Map<PeerId, Integer> leased) {
            this.name = name;
            this.stats = stats;
            this.leased = copy(leased);
        }

        /** Returns its name. */
        public String name() {
            return name;
        }

        /** Returns the number of its messages in each state. */
        public QueueStats stats() {
            return stats;
        }

        /** Returns the number of leased messages on each node that has any. */
        public SortedMap<PeerId, Integer> leased() {
            return leased;
        }
    }

    /** A work group. */
    public static final class Group {
        private final String name;
        private final SortedMap<PeerId, Integer> owned;
        private final int unowned;
        private final List<Assignment> items;

        /** Creates an entry. */
        public Group(String name, Map<PeerId, Integer> owned, int unowned, List<Assignment> items) {
            this.name = name;
            this.owned = copy(owned);
            this.unowned = unowned;
            this.items = List.copyOf(items);
        }

        /** Returns its name. */
        public String name() {
            return name;
        }

        /** Returns the number of items owned by each node that has a worker. */
        public SortedMap<PeerId, Integer> owned() {
            return owned;
        }

        /** Returns the number of items without an owner. */
        public int unowned() {
            return unowned;
        }

        /** Returns the first {@link #ENTRIES_MAX} items by name. */
        public List<Assignment> items() {
            return items;
        }
    }

    /** Sums over all recipes, including those that are not listed. */
    public static final class Totals {
        private final SortedMap<PeerId, Integer> holders;
        private final SortedMap<PeerId, Integer> waiters;
        private final QueueStats messages;
        private final SortedMap<PeerId, Integer> owned;
        private final int unowned;

        /** Creates the totals. */
        public Totals(
                Map<PeerId, Integer> holders,
                Map<PeerId, Integer> waiters,
                QueueStats messages,
                Map<PeerId, Integer> owned,
                int unowned) {
            this.holders = copy(holders);
            this.waiters = copy(waiters);
            this.messages = messages;
            this.owned = copy(owned);
            this.unowned = unowned;
        }

        /** Returns the number of holds per node. Elections are not counted. */
        public SortedMap<PeerId, Integer> holders() {
            return holders;
        }

        /** Returns the number of waiting lock requests per node. Elections are not counted. */
        public SortedMap<PeerId, Integer> waiters() {
            return waiters;
        }

        /** Returns the messages of all queues. */
        public QueueStats messages() {
            return messages;
        }

        /** Returns the number of work items owned by each node that has a worker. */
        public SortedMap<PeerId, Integer> owned() {
            return owned;
        }

        /** Returns the number of work items without an owner. */
        public int unowned() {
            return unowned;
        }
    }

    /** Sums over all jobs, including those that are not listed. */
    public static final class JobTotals {
        private static final JobTotals NONE = new JobTotals(Map.of(), 0, 0, Map.of());

        private final SortedMap<PeerId, Integer> running;
        private final int paused;
        private final int undeployed;
        private final Map<JobStatus.Outcome, Long> runs;

        /** Creates the totals. */
        public JobTotals(Map<PeerId, Integer> running, int paused, int undeployed, Map<JobStatus.Outcome, Long> runs) {
            this.running = copy(running);
            this.paused = paused;
            this.undeployed = undeployed;
            this.runs = Map.copyOf(runs);
        }

        /** Returns the number of runs in progress on each node that has any. */
        public SortedMap<PeerId, Integer> running() {
            return running;
        }

        /** Returns the number of paused jobs. */
        public int paused() {
            return paused;
        }

        /** Returns the number of jobs that no node runs. */
        public int undeployed() {
            return undeployed;
        }

        /** Returns the number of runs that have ended with this outcome. */
        public long runs(JobStatus.Outcome outcome) {
            return runs.getOrDefault(outcome, 0L);
        }
    }

    private final List<JobStatus> jobs;
    private final JobTotals jobTotals;
    private final List<Lock> locks;
    private final List<Queue> queues;
    private final List<Group> workGroups;
    private final Totals totals;
    private final boolean truncated;

    /** Creates an overview without jobs. */
    public Overview(List<Lock> locks, List<Queue> queues, List<Group> workGroups, Totals totals, boolean truncated) {
        this(locks, queues, workGroups, List.of(), totals, JobTotals.NONE, truncated);
    }

    /** Creates an overview, for example in a test. */
    public Overview(
            List<Lock> locks,
            List<Queue> queues,
            List<Group> workGroups,
            List<JobStatus> jobs,
            Totals totals,
            JobTotals jobTotals,
            boolean truncated) {
        this.jobs = List.copyOf(jobs);
        this.jobTotals = jobTotals;
        this.locks = List.copyOf(locks);
        this.queues = List.copyOf(queues);
        this.workGroups = List.copyOf(workGroups);
        this.totals = totals;
        this.truncated = truncated;
    }

    /** Returns the locks, read-write locks, semaphores and elections. */
    public List<Lock> locks() {
        return locks;
    }

    /** Returns the queues. */
    public List<Queue> queues() {
        return queues;
    }

    /** Returns the work groups. */
    public List<Group> workGroups() {
        return workGroups;
    }

    /** Returns the jobs. */
    public List<JobStatus> jobs() {
        return jobs;
    }

    /** Returns the sums over all jobs. */
    public JobTotals jobTotals() {
        return jobTotals;
    }

    /** Returns the sums over all recipes but jobs. */
    public Totals totals() {
        return totals;
    }

    /** Returns whether any list, including a group's items, was cut off at {@link #ENTRIES_MAX}. */
    public boolean truncated() {
        return truncated;
    }

    private static SortedMap<PeerId, Integer> copy(Map<PeerId, Integer> counts) {
        return Collections.unmodifiableSortedMap(new TreeMap<>(counts));
    }
}
