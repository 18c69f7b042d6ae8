package io.zab.recipes.internal.work;

import io.zab.recipes.internal.state.ClaimId;

/**
 * A work item. Its id is the zxid of the record that added it.
 *
 * @param owner {@link ClaimId#NONE} if it is unowned
 * @param token the zxid of the record that last granted it
 * @param target the worker that gets it once the owner has released it; may be {@link ClaimId#NONE}
 * @param revoked whether the owner must stop it. This is never undone, because the owner may have begun to stop
 * @param removed whether it is deleted once the owner has released it
 * @param waiting whether its timer runs: an owned item rests after a move, an unowned one after a failed start
 * @param avoid the key of the worker whose start failed; 0 if none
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
        long avoid) {
    static Item added(String group, String name, int weight) {
        return new Item(group, name, weight, ClaimId.NONE, 0, ClaimId.NONE, false, false, false, 0);
    }

    Item putAgain(int newWeight) {
        return new Item(group, name, newWeight, owner, token, target, revoked, false, waiting, avoid);
    }

    Item grantedTo(ClaimId worker, long zxid, boolean rests) {
        return new Item(group, name, weight, worker, zxid, ClaimId.NONE, false, false, rests, 0);
    }

    Item revokedFor(ClaimId worker) {
        return new Item(group, name, weight, owner, token, worker, true, removed, waiting, avoid);
    }

    Item markedRemoved() {
        return new Item(group, name, weight, owner, token, ClaimId.NONE, true, true, waiting, avoid);
    }

    Item unowned(long failedOn) {
        return new Item(group, name, weight, ClaimId.NONE, token, ClaimId.NONE, false, false, failedOn != 0, failedOn);
    }

    Item afterWaiting() {
        return new Item(group, name, weight, owner, token, target, revoked, removed, false, avoid);
    }
}
