package io.zab.recipes.internal.node;

import io.zab.PeerId;
import io.zab.collect.PersistentMap;
import io.zab.recipes.Overview;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.state.Sessions;
import io.zab.recipes.internal.state.job.JobState;
import io.zab.recipes.internal.state.lock.LockState;
import io.zab.recipes.internal.state.queue.QueueState;
import io.zab.recipes.internal.state.work.WorkState;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.work.Assignment;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Builds one {@link Overview}. It holds the monitor, and so delays the apply thread, for one pass over the
 * queues, workers and jobs. Lock requests are far more numerous, so it counts them afterwards in an immutable view.
 */
final class OverviewReader {
    private record LockCounts(Kind kind, Map<PeerId, Integer> holders, Map<PeerId, Integer> waiters) {}

    private final Namespace namespace;
    private final Predicate<String> listed;
    private final TreeMap<String, LockCounts> locks = new TreeMap<>();
    private final TreeMap<String, Overview.Queue> queues = new TreeMap<>();
    private final List<Overview.Group> groups = new ArrayList<>();
    private final Map<PeerId, Integer> holders = new HashMap<>();
    private final Map<PeerId, Integer> waiters = new HashMap<>();
    private final Map<PeerId, Integer> owned = new HashMap<>();
    private final List<JobStatus> jobs = new ArrayList<>();
    private QueueStats messages = new QueueStats(0, 0, 0, 0, 0);
    private int unowned;
    private boolean truncated;

    private OverviewReader(Namespace namespace, Predicate<String> listed) {
        this.namespace = namespace;
        this.listed = name -> namespace.contains(name) && listed.test(namespace.local(name));
    }

    /** @param listed selects the names to list; the totals include the others too */
    static Overview read(RecipeNode node, Namespace namespace, Predicate<String> listed) {
        OverviewReader reader = new OverviewReader(namespace, listed);
        record Totals(PersistentMap<ClaimId, LockState.Request> requests, Overview.JobTotals jobs) {}

        Map<Long, PeerId> peers = new HashMap<>();
        Totals totals = node.process().callLocked(() -> {
            Sessions sessions = node.state().sessions();
            sessions.matching(_ -> true).forEach(session -> peers.put(session.id(), Peers.label(session.peer())));
            QueueState queues = node.parts().queues();
            queues.forEachQueue((name, stats) -> reader.addQueue(name, stats, queues, peers));
            Overview.JobTotals jobs = reader.addJobs(node.parts().jobs());
            WorkState work = node.parts().work();
            work.indexes()
                    .forEach((name, index) ->
                            reader.addGroup(name, index.ownedByPeer(sessions), index.itemCount(), work));
            return new Totals(node.parts().locks().requests(), jobs);
        });
        for (PersistentMap.Node<ClaimId, LockState.Request> row : totals.requests()) {
            reader.addRequest(Objects.requireNonNull(peers.get(row.key().session())), row.value());
        }
        return reader.build(totals.jobs());
    }

    private void addRequest(PeerId peer, LockState.Request request) {
        boolean held = request.token() != 0;
        if (request.kind() != Kind.ELECTION) {
            (held ? holders : waiters).merge(peer, 1, Integer::sum);
        }
        if (makeRoom(locks, request.name())) {
            LockCounts counts = locks.computeIfAbsent(
                    request.name(), _ -> new LockCounts(request.kind(), new HashMap<>(), new HashMap<>()));
            (held ? counts.holders : counts.waiters).merge(peer, 1, Integer::sum);
        }
    }

    private void addQueue(String name, QueueStats stats, QueueState state, Map<Long, PeerId> peers) {
        messages = new QueueStats(
                messages.delayed() + stats.delayed(),
                messages.ready() + stats.ready(),
                messages.leased() + stats.leased(),
                messages.dead() + stats.dead(),
                messages.bytes() + stats.bytes());
        if (makeRoom(queues, name)) {
            Map<PeerId, Integer> leased = new HashMap<>();
            state.leases(name)
                    .forEach((session, count) ->
                            leased.merge(Objects.requireNonNull(peers.get(session)), count, Integer::sum));
            queues.put(name, new Overview.Queue(namespace.local(name), stats, leased));
        }
    }

    /** Groups arrive in the order of their names. */
    private void addGroup(String name, Map<PeerId, Integer> shares, int itemCount, WorkState work) {
        int withoutOwner =
                itemCount - shares.values().stream().mapToInt(Integer::intValue).sum();
        shares.forEach((peer, count) -> owned.merge(peer, count, Integer::sum));
        unowned += withoutOwner;
        if (!listed.test(name)) {
            return;
        }
        if (groups.size() == Overview.ENTRIES_MAX) {
            truncated = true;
            return;
        }
        List<Assignment> items = work.assignment(name, Overview.ENTRIES_MAX + 1);
        truncated |= items.size() > Overview.ENTRIES_MAX;
        groups.add(new Overview.Group(
                namespace.local(name),
                shares,
                withoutOwner,
                items.subList(0, Math.min(items.size(), Overview.ENTRIES_MAX))));
    }

    private Overview.JobTotals addJobs(JobState state) {
        Map<PeerId, Integer> running = new HashMap<>();
        Map<JobStatus.Outcome, Long> runs = new EnumMap<>(JobStatus.Outcome.class);
        int paused = 0;
        for (PersistentMap.Node<String, JobRow> row : state.jobs()) {
            JobRow job = row.value();
            if (job.current().exists()) {
                running.merge(Peers.label(job.current().peer()), 1, Integer::sum);
            }
            paused += job.agenda().paused() ? 1 : 0;
            for (JobStatus.Outcome outcome : JobStatus.Outcome.values()) {
                runs.merge(outcome, job.past().count(outcome), Long::sum);
            }
            if (listed.test(row.key())) {
                if (jobs.size() < Overview.ENTRIES_MAX) {
                    jobs.add(Objects.requireNonNull(state.status(row.key(), namespace)));
                } else {
                    truncated = true;
                }
            }
        }
        return new Overview.JobTotals(running, paused, state.jobs().size() - state.deployedCount(), runs);
    }

    /** Returns whether the name is listed and among the first so far. If so, a full map loses its last entry. */
    private boolean makeRoom(TreeMap<String, ?> first, String name) {
        if (!listed.test(name)) {
            return false;
        }
        if (first.size() < Overview.ENTRIES_MAX || first.containsKey(name)) {
            return true;
        }
        truncated = true;
        if (name.compareTo(first.lastKey()) > 0) {
            return false;
        }
        first.pollLastEntry();
        return true;
    }

    private Overview build(Overview.JobTotals jobTotals) {
        List<Overview.Lock> entries = new ArrayList<>();
        locks.forEach((name, counts) -> entries.add(new Overview.Lock(
                namespace.local(name), Overview.LockKind.valueOf(counts.kind.name()), counts.holders, counts.waiters)));
        return new Overview(
                entries,
                List.copyOf(queues.values()),
                groups,
                jobs,
                new Overview.Totals(holders, waiters, messages, owned, unowned),
                jobTotals,
                truncated);
    }
}
