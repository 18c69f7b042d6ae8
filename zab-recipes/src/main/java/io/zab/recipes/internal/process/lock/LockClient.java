package io.zab.recipes.internal.process.lock;

import io.zab.recipes.internal.process.RecipeClient;
import io.zab.recipes.internal.state.lock.LockState;

/** What the lock and election handles of one node share. None of it is replicated. */
public record LockClient(ForcedReleases releases, LeaderWatches watches) {
    /** Returns the node's instance, and creates it for the first handle. Any thread. */
    static LockClient of(RecipeClient client, LockState locks) {
        LockClient existing = locks.local;
        if (existing != null) {
            return existing;
        }
        synchronized (client) {
            LockClient shared = locks.local;
            if (shared == null) {
                shared = new LockClient(new ForcedReleases(client, locks), new LeaderWatches(client, locks));
                locks.local = shared;
            }
            return shared;
        }
    }
}
