package io.zab.recipes.internal.state.work;

import io.zab.PeerId;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.state.Sessions;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The index of one work group. It is kept up to date per item, so that planning does not scan the items. */
public final class GroupIndex {
    /** The items of one worker. */
    public static final class Share {
        final TreeSet<Long> owned = new TreeSet<>();
        final TreeSet<Long> incoming = new TreeSet<>();
        public final TreeSet<Planner.Piece> movable = new TreeSet<>();
        /** The total item weight that the worker will have when the moves in flight are complete. */
        public long weight;
    }

    final TreeMap<String, Long> items = new TreeMap<>();
    public final TreeMap<ClaimId, Share> workers = new TreeMap<>();
    /** The unowned items without a home. */
    public final TreeSet<Planner.Piece> placeable = new TreeSet<>();
    /** The unowned items by home. No set is empty. */
    public final Map<String, TreeSet<Planner.Piece>> parked = new TreeMap<>();
    /** The items that run on another worker than their home, by home. No set is empty. */
    public final Map<String, TreeSet<Planner.Piece>> lent = new TreeMap<>();

    public int movesInFlight;
    /** The claims of each worker, one per session in which it has joined. No set is empty. */
    private final Map<Long, TreeSet<ClaimId>> claimsByKey = new HashMap<>();

    void addWorker(ClaimId claim, long key) {
        workers.put(claim, new Share());
        claimsByKey.computeIfAbsent(key, _ -> new TreeSet<>()).add(claim);
    }

    void removeWorker(ClaimId claim, long key) {
        workers.remove(claim);
        claimsByKey.computeIfPresent(key, (_, claims) -> claims.remove(claim) && claims.isEmpty() ? null : claims);
    }

    /** Returns the newest claim of an existing worker. */
    ClaimId latestWorker(long key) {
        return Objects.requireNonNull(claimsByKey.get(key)).last();
    }

    Share worker(ClaimId claim) {
        return Objects.requireNonNull(workers.get(claim));
    }

    public int itemCount() {
        return items.size();
    }

    /** Returns the number of items owned by each node that has a worker. */
    public Map<PeerId, Integer> ownedByPeer(Sessions sessions) {
        Map<PeerId, Integer> owned = new HashMap<>();
        workers.forEach((claim, share) -> owned.merge(sessions.peerOf(claim), share.owned.size(), Integer::sum));
        return owned;
    }

    void add(long id, Item item, @Nullable String home) {
        items.put(item.name(), id);
        update(id, item, home, true);
    }

    void remove(long id, Item item, @Nullable String home) {
        items.remove(item.name());
        update(id, item, home, false);
    }

    private void update(long id, Item item, @Nullable String home, boolean add) {
        Planner.Piece piece = new Planner.Piece(item.weight(), id, item.token(), item.failedOn());
        int sign = add ? 1 : -1;
        if (item.owner().isNone()) {
            if (home == null) {
                toggle(placeable, piece, add && !item.waiting());
            } else {
                toggle(parked, home, piece, add && !item.waiting());
            }
            return;
        }
        if (home != null) {
            toggle(lent, home, piece, add && !item.revoked());
        }
        Share owner = worker(item.owner());
        toggle(owner.owned, id, add);
        toggle(owner.movable, piece, add && !item.waiting() && !item.revoked());
        if (!item.revoked()) {
            owner.weight += (long) sign * item.weight();
        } else if (!item.target().isNone()) {
            Share target = worker(item.target());
            toggle(target.incoming, id, add);
            target.weight += (long) sign * item.weight();
            movesInFlight += sign;
        }
    }

    private static <T> void toggle(Map<String, TreeSet<T>> sets, String key, T element, boolean present) {
        TreeSet<T> set = sets.computeIfAbsent(key, _ -> new TreeSet<>());
        toggle(set, element, present);
        if (set.isEmpty()) {
            sets.remove(key);
        }
    }

    private static <T> void toggle(Set<T> set, T element, boolean present) {
        if (present) {
            set.add(element);
        } else {
            set.remove(element);
        }
    }
}
