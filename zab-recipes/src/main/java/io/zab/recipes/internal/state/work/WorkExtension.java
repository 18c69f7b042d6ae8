package io.zab.recipes.internal.state.work;

import io.zab.Codec;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.NamedWorkerCommand;
import io.zab.recipes.internal.format.command.WorkCommand;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What mount version 2 adds to {@link WorkState}: workers with stable names.
 *
 * <p>When a named worker gives an item up without a successor, its name becomes the item's <em>home</em>, until a worker
 * with that name is granted the item. An unowned item is granted to no other worker while its home is awaited. Names
 * only steer placement: an item still changes its owner only after a release or the end of a session.
 */
public final class WorkExtension extends RecipeState<NamedWorkerCommand> {

    record Name(String group, String worker) {}

    /** @param order the zxid of the record with which it joined */
    record Named(Name name, long graceNanos, long order) {}

    private final WorkState work;
    private final Table<ClaimId, Named> named =
            new Table<>(ClaimId.CODEC, Codec.records(Named.class), (_, row) -> charge(row.name()));
    /** The running grace periods, by the order of the worker that left. That is also the id of the timer. */
    private final Table<Long, Name> absences =
            new Table<>(Codec.longs(), Codec.records(Name.class), (_, name) -> charge(name));
    /** By item id. */
    private final Table<Long, String> homes =
            new Table<>(Codec.longs(), Codec.strings(), (_, worker) -> Charges.ofRow(worker));

    /** By order. No map is empty. */
    private final Map<Name, TreeMap<Long, ClaimId>> claimsByName = new HashMap<>();

    private final Map<Name, Long> absenceByName = new HashMap<>();

    WorkExtension(ReplicatedState state, WorkState work) {
        super(state, NamedWorkerCommand.class);
        state.reserveFor(named);
        this.work = work;
    }

    private static long charge(Name name) {
        return Charges.ofRow(name.group()) + 2L * name.worker().length();
    }

    // ---- Queries

    /** Returns a worker's name; null if it has none. */
    public @Nullable String nameOf(ClaimId claim) {
        Named row = named.get(claim);
        return row == null ? null : row.name().worker();
    }

    public @Nullable String homeOf(long item) {
        return homes.get(item);
    }

    /** Returns the workers with this name, in the order in which they joined. */
    public Collection<ClaimId> claimsOf(String group, String worker) {
        TreeMap<Long, ClaimId> claims = claimsByName.get(new Name(group, worker));
        return claims == null ? List.of() : claims.values();
    }

    /** Returns whether the group keeps unowned items for this name. */
    public boolean isAwaited(String group, String worker) {
        return absenceByName.containsKey(new Name(group, worker))
                || claimsOf(group, worker).stream()
                        .anyMatch(claim -> !work.worker(claim).draining()
                                || named.require(claim).graceNanos() > 0);
    }

    /** Returns whether another worker has joined with the same name before this one, and is still in the group. */
    public boolean hasOlderNamesake(ClaimId claim) {
        Named row = named.get(claim);
        if (row == null) {
            return false;
        }
        ClaimId oldest =
                claimsOf(row.name().group(), row.name().worker()).iterator().next();
        return work.worker(oldest).key() != work.worker(claim).key();
    }

    /** Returns whether an unowned item is kept for another name than this worker's. */
    boolean isKeptFrom(long item, String group, ClaimId claim) {
        String home = homes.get(item);
        return home != null && !home.equals(nameOf(claim)) && isAwaited(group, home);
    }

    /** Returns the home of an item that its owner gives up. It may already be on its way to another home. */
    @Nullable
    String homeAfterRelease(long id, Item item) {
        String owner = nameOf(item.owner());
        return owner == null || isKeptFrom(id, item.group(), item.owner()) ? homes.get(id) : owner;
    }

    // ---- Changes

    @Override
    protected Result apply(NamedWorkerCommand command) {
        return switch (command) {
            case NamedWorkerCommand.JoinAs joinAs -> join(joinAs);
            case NamedWorkerCommand.Retire retire -> retire(retire);
        };
    }

    private Result join(NamedWorkerCommand.JoinAs command) {
        WorkCommand.Join join = command.join();
        Name name = new Name(join.group(), command.worker());
        Refusal refusal = Checks.first(
                Checks.name("worker name", command.worker()),
                Checks.delay("grace period", command.graceNanos()),
                state.checkReserve(join.group(), charge(name) + 2 * Charges.ofRow(join.group())));
        Result result = refusal != null ? refusal : work.apply(join);
        if (!(result instanceof Refusal)) {
            Named row = new Named(name, command.graceNanos(), state.zxid());
            named.put(join.claim(), row);
            index(join.claim(), row);
            endAbsence(name);
        }
        return result;
    }

    private Result retire(NamedWorkerCommand.Retire retire) {
        Refusal refusal = Checks.first(
                state.checkName(Kind.WORK_GROUP, retire.group()), Checks.name("worker name", retire.worker()));
        if (refusal != null) {
            return refusal;
        }
        Name name = new Name(retire.group(), retire.worker());
        for (ClaimId claim : claimsOf(retire.group(), retire.worker())) {
            named.put(claim, new Named(name, 0, named.require(claim).order()));
        }
        endAbsence(name);
        return Result.TRUE;
    }

    void setHome(long item, @Nullable String worker) {
        if (worker == null) {
            homes.remove(item);
        } else {
            homes.put(item, worker);
        }
    }

    /** Starts the grace period if the last worker of a name leaves items behind. */
    void onWorkerEnded(ClaimId claim, GroupIndex group) {
        Named row = named.remove(claim);
        if (row == null) {
            return;
        }
        Name name = row.name();
        claimsByName.computeIfPresent(name, (_, claims) -> {
            claims.remove(row.order());
            return claims.isEmpty() ? null : claims;
        });
        if (row.graceNanos() > 0 && !claimsByName.containsKey(name) && group.parked.containsKey(name.worker())) {
            absences.put(row.order(), name);
            absenceByName.put(name, row.order());
            state.timers().start(this, row.order(), row.graceNanos());
        }
    }

    @Override
    protected void onTimer(long order) {
        endAbsence(absences.require(order));
    }

    private void endAbsence(Name name) {
        Long order = absenceByName.remove(name);
        if (order != null) {
            absences.remove(order);
            state.timers().cancel(this, order);
        }
        work.markChanged(name.group());
    }

    private void index(ClaimId claim, Named row) {
        claimsByName.computeIfAbsent(row.name(), _ -> new TreeMap<>()).put(row.order(), claim);
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(named, absences, homes);
    }

    @Override
    protected void reindex() {
        claimsByName.clear();
        absenceByName.clear();
        named.rows().forEach(row -> index(row.key(), row.value()));
        absences.rows().forEach(row -> absenceByName.put(row.value(), row.key()));
    }
}
