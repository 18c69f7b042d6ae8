package io.zab.recipes.internal.process.lock;

import io.zab.recipes.internal.process.RecipeClient;
import io.zab.recipes.internal.state.lock.LockState;

/** What the lock and election handles of one process share. */
public record LockClient(ForcedReleases releases, LeaderWatches watches) {
public LockClient(RecipeClient client) { this(new ForcedReleases(client), new LeaderWatches(client)); }
}
