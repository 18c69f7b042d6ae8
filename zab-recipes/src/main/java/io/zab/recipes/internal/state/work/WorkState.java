package io.zab.recipes.internal.state.work;

import io.zab.Codec;
import io.zab.collect.PersistentMap;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.OwnerChange;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.WorkCommand;
import io.zab.recipes.internal.format.command.WorkCommand.Settings;
import io.zab.recipes.internal.state.Inventory;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import io.zab.recipes.work.Assignment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The replicated work groups. A group exists only while it has an item or a worker. An owned item passes to another
 * worker only when its owner releases it, or when the owner's session ends.
 */
public final class WorkState extends RecipeState<WorkCommand> implements RecipeState.NameOwner, RecipeState.Finisher {
    public static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A worker. Its key is the same in each session of its process. */
    public record Member(String group, long key, int capacity, int load, boolean draining) {}

    private final Table<String, Settings> groups = new Table<>(
            Codec.strings(), Codec.records(Settings.class), (name, _) -> Charges.ofRow(name), (name, _) -> name);
    private final Table<ClaimId, Member> workers = new Table<>(
            ClaimId.CODEC,
            Codec.records(Member.class),
            (_, worker) -> Charges.ofRow(worker.group()),
            (_, row) -> row.group());
    private final Table<Long, Item> items = new Table<>(
            Codec.longs(),
            Codec.records(Item.class),
            (_, item) -> charge(item.group(), item.name()),
            (_, row) -> row.group());
    private final Map<String, GroupIndex> indexes = new TreeMap<>();
    /** Replaced after use, because clearing a hash set takes as long as its largest size ever. */
    private Set<String> changedGroups = new LinkedHashSet<>();

    private final List<OwnerChange> ownerChanges = new ArrayList<>();
    private ClaimId failedTarget = ClaimId.NONE;
    private long failedItem;
    /** The record that the four fields above describe. */
    private long changedAt;

    private final WorkExtension names;

    public WorkState(ReplicatedState state) {
        super(state, WorkCommand.class);
        state.reserveFor(workers);
        state.addOverhead(groups, Charges.ROW_BYTES);
        names = state.add(new WorkExtension(state, this));
    }

    public WorkExtension extension() {
        return names;
    }

    private static long charge(String group, String item) {
        return Charges.ofRow(group) + Charges.ofRow(item);
    }

    // ---- Queries

    /** Returns all items by id. */
    public PersistentMap<Long, Item> items() {
        return items.rows();
    }

    public Map<String, GroupIndex> indexes() {
        return indexes;
    }

    public Settings settingsOf(String group) {
        return groups.require(group);
    }

    public Member worker(ClaimId claim) {
        return workers.require(claim);
    }

    /** Returns the groups that the last record changed. */
    public Set<String> changedGroups() {
        return changedAt == state.zxid() ? changedGroups : Set.of();
    }

    /** Returns what the last record changed for the owners of items. */
    public List<OwnerChange> ownerChanges() {
        return changedAt == state.zxid() ? ownerChanges : List.of();
    }

    /**
     * If the last record reported a failed start of an item that balancing had moved, returns the worker that failed.
     */
    public ClaimId failedTarget() {
        return changedAt == state.zxid() ? failedTarget : ClaimId.NONE;
    }

    /** If the last record reported a failed start, returns the item's id; otherwise 0. */
    public long failedItem() {
        return changedAt == state.zxid() ? failedItem : 0;
    }

    public boolean acceptsItems(ClaimId claim) {
        Member worker = workers.get(claim);
        return worker != null && !worker.draining() && state.sessions().isEligible(claim);
    }

    /** Returns null unless the claim is a worker. */
    public @Nullable String groupOf(ClaimId claim) {
        Member worker = workers.get(claim);
        return worker == null ? null : worker.group();
    }

    public View.@Nullable OwnedItem ownedItem(ClaimId worker, String name) {
        String group = groupOf(worker);
        long id = group == null ? 0 : idOf(group, name);
        return id != 0 && items.require(id).owner().equals(worker) ? viewOfItem(id) : null;
    }

    public List<View.OwnedItem> ownedItems(ClaimId worker) {
        String group = groupOf(worker);
        return group == null
                ? List.of()
                : index(group).worker(worker).owned.stream()
                        .map(this::viewOfItem)
                        .toList();
    }

    private View.OwnedItem viewOfItem(long id) {
        Item item = items.require(id);
        return new View.OwnedItem(item.owner(), item.name(), id, item.token(), item.revoked());
    }

    /** Returns the first {@code max} items by name. */
    public List<Assignment> assignment(String group, int max) {
        return indexes.getOrDefault(group, new GroupIndex()).items.values().stream()
                .map(items::require)
                .filter(item -> !item.removed())
                .limit(max)
                .map(item -> new Assignment(
                        item.name(),
                        item.weight(),
                        item.owner().isNone()
                                ? Optional.empty()
                                : Optional.of(state.sessions().peerOf(item.owner())),
                        item.token()))
                .toList();
    }

    /** Returns the id of an item; 0 if there is none. */
    long idOf(String group, String item) {
        GroupIndex index = indexes.get(group);
        return index == null ? 0 : index.items.getOrDefault(item, 0L);
    }

    // ---- Commands

    @Override
    protected Result apply(WorkCommand command) {
        return switch (command) {
            case WorkCommand.Put put -> put(put);
            case WorkCommand.Join join -> join(join);
            case WorkCommand.Remove remove -> remove(remove);
            case WorkCommand.Report report -> report(report);
            case WorkCommand.Release release -> release(release);
            case WorkCommand.Plan(List<WorkCommand.Move> moves) -> {
                moves.forEach(this::move);
                yield Result.TRUE;
            }
        };
    }

    private Result put(WorkCommand.Put put) {
        long id = idOf(put.group(), put.item());
        Refusal refusal = Checks.first(
                state.checkName(Kind.WORK_GROUP, put.group()),
                checkSettings(put.group(), put.settings()),
                Checks.name("item", put.item()),
                Checks.range("the weight", put.weight(), 1, WorkCommand.WEIGHT_MAX),
                id == 0 ? checkCapacity(put) : null);
        if (refusal != null) {
            return refusal;
        }
        create(put.group(), put.settings());
        if (id == 0) {
            replace(state.zxid(), Item.added(put.group(), put.item(), put.weight()));
        } else {
            replace(id, items.require(id).putAgain(put.weight()));
        }
        return Result.TRUE;
    }

    private Result remove(WorkCommand.Remove remove) {
        Refusal refusal = state.checkName(Kind.WORK_GROUP, remove.group());
        if (refusal != null) {
            return refusal;
        }
        long id = idOf(remove.group(), remove.item());
        Item item = items.get(id);
        if (item != null) {
            replace(id, item.owner().isNone() ? null : item.markedRemoved());
        }
        return Result.TRUE;
    }

    private @Nullable Refusal checkCapacity(WorkCommand.Put put) {
        GroupIndex index = indexes.get(put.group());
        return index != null && index.items.size() >= Limits.GROUP_ITEMS
                ? Refusal.limit(Kind.WORK_GROUP.named(put.group()) + " has " + Limits.GROUP_ITEMS
                        + " items, which is the limit. Remove items, or use another group")
                : state.checkMemory(put.group(), Charges.ofRow(put.group()) + charge(put.group(), put.item()));
    }

    private @Nullable Refusal checkSettings(String group, Settings settings) {
        Settings fixed = groups.get(group);
        if (fixed != null && !fixed.equals(settings)) {
            return Refusal.conflict(Kind.WORK_GROUP.named(group) + " is in use with a leader reserve of "
                    + fixed.leaderReserve() + " and a rest time of " + Duration.ofNanos(fixed.restNanos())
                    + ". Use the same WorkOptions on every node");
        }
        return Checks.first(
                Checks.range("leaderReserve", settings.leaderReserve(), 0, Integer.MAX_VALUE),
                Checks.delay("rest time", settings.restNanos()));
    }

    private Result join(WorkCommand.Join join) {
        Refusal refusal = Checks.first(
                state.checkClaim(join.claim(), Kind.WORK_GROUP, join.group()),
                checkSettings(join.group(), join.settings()),
                Checks.range("the capacity", join.capacity(), 1, WorkCommand.WEIGHT_MAX),
                Checks.range("the load", join.load(), 0, Integer.MAX_VALUE));
        if (refusal != null) {
            return refusal;
        }
        create(join.group(), join.settings());
        workers.put(join.claim(), new Member(join.group(), join.key(), join.capacity(), join.load(), false));
        indexWorker(join.claim());
        markChanged(join.group());
        state.markChanged(join.claim());
        return Result.TRUE;
    }

    private Result report(WorkCommand.Report report) {
        Member worker = workers.get(report.claim());
        if (worker != null
                && report.load() >= 0
                && state.sessions().belongsToProposer(report.claim().session())) {
            workers.put(
                    report.claim(),
                    new Member(
                            worker.group(),
                            worker.key(),
                            worker.capacity(),
                            report.load(),
                            worker.draining() || report.draining()));
            markChanged(worker.group());
        }
        return Result.TRUE;
    }

    private Result release(WorkCommand.Release release) {
        Item item = items.get(release.item());
        if (item != null
                && item.token() == release.token()
                && state.sessions().belongsToProposer(item.owner().session())) {
            free(release.item(), release.failed());
        }
        return Result.TRUE;
    }

    private void move(WorkCommand.Move move) {
        Item item = items.get(move.item());
        if (item == null
                || item.token() != move.token()
                || item.token() == state.zxid()
                || item.revoked()
                || item.owner().equals(move.target())) {
            return;
        }
        if (!acceptsItems(move.target())
                || !workers.require(move.target()).group().equals(item.group())) {
            return;
        }
        if (item.owner().isNone() && names.isKeptFrom(move.item(), item.group(), move.target())) {
            return; // The plan is older than the reservation.
        }
        if (item.owner().isNone()) {
            grant(move.item(), move.target(), !item.failedOn().isEmpty());
        } else {
            replace(move.item(), item.revokedFor(move.target()));
        }
    }

    // ---- Transitions

    private void create(String group, Settings settings) {
        if (groups.get(group) == null) {
            groups.put(group, settings);
        }
    }

    private GroupIndex index(String group) {
        return indexes.computeIfAbsent(group, _ -> new GroupIndex());
    }

    private void indexWorker(ClaimId claim) {
        Member worker = workers.require(claim);
        index(worker.group()).addWorker(claim, worker.key());
        state.registerClaim(claim, this);
    }

    void markChanged(String group) {
        if (changedAt != state.zxid()) {
            changedAt = state.zxid();
            changedGroups = new LinkedHashSet<>();
            ownerChanges.clear();
            failedTarget = ClaimId.NONE;
            failedItem = 0;
        }
        changedGroups.add(group);
    }

    /** Replaces or deletes an item. */
    private void replace(long id, @Nullable Item next) {
        replace(id, next, next == null ? null : names.homeOf(id));
    }

    private void replace(long id, @Nullable Item next, @Nullable String home) {
        Item old = items.get(id);
        if (old != null) {
            index(old.group()).remove(id, old, names.homeOf(id));
            notifyOwner(old);
        }
        names.setHome(id, home);
        if (next == null || !next.waiting()) {
            state.timers().cancel(this, id);
        }
        if (next == null) {
            items.remove(id);
        } else {
            items.put(id, next);
            index(next.group()).add(id, next, home);
            notifyOwner(next);
        }
    }

    private void notifyOwner(Item item) {
        markChanged(item.group());
        if (!item.owner().isNone()) {
            ownerChanges.add(new OwnerChange(item.owner(), item.name()));
        }
    }

    private void grant(long id, ClaimId worker, boolean rests) {
        Item item = items.require(id);
        long rest = rests ? settingsOf(item.group()).restNanos() : 0;
        String home = names.homeOf(id);
        boolean isHome = home != null && home.equals(names.nameOf(worker));
        replace(id, item.grantedTo(worker, state.zxid(), rest > 0), isHome ? null : home);
        if (rest > 0) {
            state.timers().start(this, id, rest);
        }
    }

    /** The owner has stopped the item, or can no longer be running it. */
    private void free(long id, boolean failed) {
        Item item = items.require(id);
        ClaimId rejoined = rejoined(item.owner());
        if (item.removed()) {
            replace(id, null);
        } else if (failed) {
            replace(id, item.afterFailedStart(workers.require(item.owner()).key()));
            state.timers().start(this, id, RETRY_NANOS);
            failedItem = id;
            boolean movedForBalance = item.waiting() && item.failedOn().isEmpty();
            failedTarget = movedForBalance ? item.owner() : ClaimId.NONE;
        } else if (acceptsItems(item.target())) {
            grant(id, item.target(), true);
        } else if (!rejoined.isNone()) {
            grant(id, rejoined, false);
        } else {
            replace(id, item.unowned(), names.homeAfterRelease(id, item));
        }
    }

    /**
     * Returns the same worker in the latest session of its process, unless it is draining. That session may be
     * suspected, as all are after a leader change; if it then ends, its items move like any others.
     */
    private ClaimId rejoined(ClaimId claim) {
        Member worker = workers.require(claim);
        ClaimId latest = index(worker.group()).latestWorker(worker.key());
        return latest.equals(claim) || workers.require(latest).draining() ? ClaimId.NONE : latest;
    }

    @Override
    protected void endClaim(ClaimId claim, boolean sessionEnded) {
        String group = workers.require(claim).group();
        GroupIndex.Share share = index(group).worker(claim);
        List.copyOf(share.incoming).forEach(id -> replace(id, items.require(id).revokedFor(ClaimId.NONE)));
        List.copyOf(share.owned).forEach(id -> free(id, false));
        index(group).removeWorker(claim, workers.require(claim).key());
        workers.remove(claim);
        names.onWorkerEnded(claim, index(group));
        state.unregisterClaim(claim);
        markChanged(group);
    }

    @Override
    protected void onTimer(long id) {
        replace(id, items.require(id).afterWaiting());
    }

    @Override
    public void finishRecord() {
        for (String group : changedGroups()) {
            if (index(group).items.isEmpty() && index(group).workers.isEmpty()) {
                indexes.remove(group);
                groups.remove(group);
            }
        }
    }

    @Override
    protected boolean isHeld(ClaimId claim, long id, long token) {
        Item item = items.get(id);
        return item != null && item.owner().equals(claim) && item.token() == token;
    }

    @Override
    protected void onSuspicionChanged(ClaimId claim) {
        markChanged(workers.require(claim).group());
    }

    @Override
    public @Nullable Kind kindOf(String name) {
        return indexes.containsKey(name) ? Kind.WORK_GROUP : null;
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(groups, workers, items);
    }

    @Override
    protected void reindex() {
        indexes.clear();
        changedAt = -1;
        workers.rows().forEach(row -> indexWorker(row.key()));
        items.rows().forEach(row -> index(row.value().group()).add(row.key(), row.value(), names.homeOf(row.key())));
    }

    @Override
    protected Inventory inventory() {
        return new Inventory(
                Category.WORK_ITEMS,
                () -> items.items((id, item, bytes) -> new Inventory.Item(item.group(), id, bytes, !item.removed())),
                (group, id) -> {
                    Item item = items.get(id);
                    return item != null
                            && item.group().equals(group)
                            && remove(new WorkCommand.Remove(group, item.name()))
                                    .equals(Result.TRUE);
                });
    }
}
