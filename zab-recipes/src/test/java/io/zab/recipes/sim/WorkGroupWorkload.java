package io.zab.recipes.sim;

import io.zab.Zxid;
import io.zab.collect.PersistentMap;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.state.work.Item;
import io.zab.recipes.internal.state.work.WorkExtension;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.WorkOptions;
import io.zab.recipes.work.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Adds and removes items, and joins and drains workers whose handlers are sometimes slow or fail. */
final class WorkGroupWorkload implements RecipeWorkload {
    private static final int ITEMS = 10;
    private static final int WORKERS_PER_NODE = 2;

    private record Owned(SimNode node, String item, Hold hold) {
        boolean isValid() {
            return node.isAlive() && hold.isValid();
        }
    }

    private record Kept(String worker, long since) {}

    private final RecipeRun run;
    private final WorkOptions options;
    private final List<Handler> workers = new ArrayList<>();
    private final List<Owned> owned = new ArrayList<>();
    private final Map<String, Long> highestToken = new HashMap<>();
    /** Zero in runs whose workers have no grace period. */
    private final long graceNanos;
    /** For each unowned item, the named worker that had it last and since when it has been unowned. */
    private final Map<Long, Kept> kept = new HashMap<>();

    private final Map<ClaimId, String> names = new HashMap<>();
    private final Set<String> retired = new HashSet<>();
    private PersistentMap<Long, Item> before = PersistentMap.empty();

    WorkGroupWorkload(RecipeRun run) {
        this.run = run;
        this.graceNanos = run.oneIn(3) ? 0 : run.random.nextLong(4 * run.leaseNanos());
        this.options = WorkOptions.defaults()
                .leaderReserve(run.random.nextInt(2) * 4)
                .restTime(Duration.ofNanos(run.upToLeases(3)))
                .stopTimeout(Duration.ofNanos(run.leaseNanos()));
    }

    @Override
    public void act(SimNode node) {
        WorkGroup group = node.zab().workGroup("work", options);
        String item = "item" + run.random.nextInt(ITEMS);
        List<Handler> own =
                workers.stream().filter(handler -> handler.node.equals(node)).toList();
        int choice = run.random.nextInt(16);
        if (own.isEmpty() || (choice == 0 && own.size() < WORKERS_PER_NODE)) {
            workers.add(new Handler(node, group));
        } else if (choice == 1) {
            Handler handler = run.pick(own);
            workers.remove(handler);
            run.expect(node, handler.worker.drain(), _ -> handler.checkDrained());
        } else if (choice == 2) {
            run.pick(own).worker.reportLoad(run.random.nextInt(8));
        } else if (choice == 5 && run.oneIn(4)) {
            String name = anyName(node);
            retired.add(name);
            run.expect(node, group.retire(name), _ -> {});
        } else if (choice <= 4) {
            run.expect(node, group.remove(item), _ -> {});
        } else {
            run.expect(node, group.put(item, run.random.nextInt(1, 5)), _ -> {});
        }
    }

    /** Mostly the node's own name, so that restarts find their items. Sometimes two workers share a name. */
    private String anyName(SimNode node) {
        return "worker" + (run.oneIn(5) ? 1 : node.id());
    }

    private final class Handler implements WorkHandler {
        final SimNode node;
        final Worker worker;
        final Map<String, Hold> running = new TreeMap<>();

        Handler(SimNode node, WorkGroup group) {
            this.node = node;
            int capacity = run.random.nextInt(1, 4);
            this.worker = run.oneIn(3)
                    ? group.join(capacity, this)
                    : node.zab()
                            .workGroup("work", options.gracePeriod(Duration.ofNanos(graceNanos)))
                            .join(anyName(node), capacity, this);
        }

        @Override
        public void start(String item, Hold hold) {
            if (run.isLoaded() && run.oneIn(20)) {
                throw new IllegalStateException("the workload fails this start on purpose");
            }
            run.guarded(() -> {
                onStart(new Owned(node, item, hold));
                run.check(running.put(item, hold) == null, "StartAndStopAlternate", "%s started %s twice", node, item);
            });
        }

        @Override
        public CompletionStage<?> stop(String item) {
            run.note(node.id(), "stops", item);
            run.guarded(() -> run.check(
                    running.remove(item) != null,
                    "StartAndStopAlternate",
                    "%s stopped %s, which is not running",
                    node,
                    item));
            CompletableFuture<Void> stopped = new CompletableFuture<>();
            node.after(run.upToLeases(run.oneIn(4) ? 2 : 0.2), () -> stopped.complete(null));
            return stopped;
        }

        void checkDrained() {
            run.check(
                    running.values().stream().noneMatch(Hold::isValid),
                    "DrainReleases",
                    "a drained worker on %s still holds %s",
                    node,
                    running);
        }
    }

    private void onStart(Owned started) {
        run.count(Activity.ITEM_STARTS);
        run.note(
                started.node().id(),
                "starts",
                started.item() + " with token " + new Zxid(started.hold().token()));
        owned.removeIf(each -> !each.isValid());
        if (run.clocksAreSound()) {
            for (Owned other : owned) {
                run.check(!other.item().equals(started.item()), "OneOwner", "%s and %s are both valid", other, started);
            }
            long highest = highestToken.getOrDefault(started.item(), 0L);
            run.check(started.hold().token() > highest, "TokensRise", "%s follows token %d", started, highest);
        }
        highestToken.put(started.item(), started.hold().token());
        owned.add(started);
    }

    @Override
    public void afterRecord(LogEntry entry) {
        PersistentMap<Long, Item> after = run.reference().node.parts().work().items();
        for (PersistentMap.Node<Long, Item> row : before) {
            Item old = row.value();
            Item item = after.get(row.key());
            run.check(item == null || item.token() >= old.token(), "TokensRise", "%s became %s", old, item);
            if (!old.owner().isNone()
                    && (item == null || !item.owner().equals(old.owner()) || item.token() != old.token())) {
                onOwnershipEnd(old, item, entry);
            }
            checkGracePeriod(row.key(), old, item);
        }
        before = after;
    }

    /** An item that a named worker left behind goes to no other name before the grace period has passed. */
    private void checkGracePeriod(long id, Item old, Item item) {
        WorkExtension state = run.reference().node.parts().work().extension();
        if (item == null) {
            kept.remove(id);
        } else if (!item.owner().isNone()) {
            String owner = state.nameOf(item.owner());
            names.put(item.owner(), owner);
            Kept was = kept.remove(id);
            if (was != null && !was.worker().equals(owner) && !retired.contains(was.worker())) {
                run.checkTimer("the grace period of " + was.worker() + " for " + item.name(), was.since(), graceNanos);
            }
        } else if (!old.owner().isNone() && !item.waiting()) {
            String name = names.get(old.owner());
            String home = state.homeOf(id);
            run.check(name == null || home != null, "ItemsKeepTheirHome", "%s of %s has no home", item, name);
            if (name != null && name.equals(home)) {
                kept.put(id, new Kept(name, run.now()));
            }
        }
    }

    /** Only the owner's own release or the end of its session takes an item away, so a failure moves no other items. */
    private void onOwnershipEnd(Item old, Item next, LogEntry entry) {
        Session session = run.reference().state().sessions().get(old.owner().session());
        if (session == null) {
            run.count(Activity.ITEM_FAILOVERS);
        } else if (next != null && !old.target().isNone() && next.owner().equals(old.target())) {
            run.count(Activity.ITEM_MOVES);
        }
        run.check(
                session == null || (session.peer() == entry.proposer() && !entry.isFor(LogEntry.TICK)),
                "RevokeBeforeAssign",
                "%s became %s without its owner's release",
                old,
                next);
        if (session != null || run.clocksAreSound()) {
            for (Owned each : owned) {
                run.check(
                        !each.item().equals(old.name()) || each.hold().token() != old.token() || !each.isValid(),
                        "RevokeBeforeAssign",
                        "%s is valid, but the item became %s",
                        each,
                        next);
            }
        }
    }

    /** At rest, every item has an owner, and the handlers run exactly these items, each with its current token. */
    @Override
    public String settle() {
        List<Handler> live =
                workers.stream().filter(handler -> handler.node.isOpen()).toList();
        if (live.isEmpty()) {
            run.openNodes().forEach(this::act);
            return "the group has no worker";
        }
        List<String> running = new ArrayList<>();
        live.forEach(handler -> handler.running.forEach(
                (item, hold) -> running.add(item + "@" + (hold.isValid() ? hold.token() : "invalid"))));
        List<String> assigned = new ArrayList<>();
        for (PersistentMap.Node<Long, Item> row : before) {
            Item item = row.value();
            if (item.revoked() || item.owner().isNone()) {
                return item + " is not at rest with " + live.size() + " workers";
            }
            assigned.add(item.name() + "@" + item.token());
        }
        Collections.sort(running);
        Collections.sort(assigned);
        return running.equals(assigned) ? null : "the handlers run " + running + " instead of " + assigned;
    }
}
