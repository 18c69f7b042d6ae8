package io.zab.recipes.internal.state.work;

import io.zab.recipes.internal.format.ClaimId;
import java.util.ArrayList;
import java.util.List;

/**
 * A work item. Its id is the zxid of the record that added it.
 *
 * @param owner {@link ClaimId#NONE} if it is unowned
 * @param token the zxid of the record that last granted it
 * @param target the worker that gets it once the owner has released it; may be {@link ClaimId#NONE}
 * @param revoked whether the owner must stop it. This is never undone, because the owner may have begun to stop
 * @param removed whether it is deleted once the owner has released it
 * @param waiting whether its timer runs: an owned item rests after a move or a retry, an unowned one waits for a retry
 * @param failedOn the keys of the last workers that failed to start it, oldest first; cleared once it has rested on a
 *     worker
 */
public record Item(
        String group,
        String name,
        int weight,
        ClaimId owner,
        long token,
        ClaimId target,
        boolean revoked,
        boolean removed,
        boolean waiting,
        List<Long> failedOn) {
    public static final int FAILURES_KEPT = 8;

    static Item added(String group, String name, int weight) {
        return new Item(group, name, weight, ClaimId.NONE, 0, ClaimId.NONE, false, false, false, List.of());
    }

    Item putAgain(int newWeight) {
        return new Item(group, name, newWeight, owner, token, target, revoked, false, waiting, failedOn);
    }

    Item grantedTo(ClaimId worker, long zxid, boolean rests) {
        return new Item(group, name, weight, worker, zxid, ClaimId.NONE, false, false, rests, failedOn);
    }

    Item revokedFor(ClaimId worker) {
        return new Item(group, name, weight, owner, token, worker, true, removed, waiting, failedOn);
    }

    Item markedRemoved() {
        return new Item(group, name, weight, owner, token, ClaimId.NONE, true, true, waiting, failedOn);
    }

    Item unowned() {
        return new Item(group, name, weight, ClaimId.NONE, token, ClaimId.NONE, false, false, false, List.of());
    }

    Item afterFailedStart(long workerKey) {
        List<Long> keys = new ArrayList<>(failedOn);
        keys.removeIf(key -> key == workerKey);
        keys.add(workerKey);
        List<Long> kept = List.copyOf(keys.subList(Math.max(0, keys.size() - FAILURES_KEPT), keys.size()));
        return new Item(group, name, weight, ClaimId.NONE, token, ClaimId.NONE, false, false, true, kept);
    }

    Item afterWaiting() {
        List<Long> kept = owner.isNone() ? failedOn : List.of();
        return new Item(group, name, weight, owner, token, target, revoked, removed, false, kept);
    }
}
