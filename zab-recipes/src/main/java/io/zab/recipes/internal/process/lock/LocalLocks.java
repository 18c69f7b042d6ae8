package io.zab.recipes.internal.process.lock;

import io.zab.recipes.internal.process.RecipeProcess;

/** What the lock and election handles of one process share. */
public record LocalLocks(ForcedReleases releases, LeaderWatches watches) {
    public LocalLocks(RecipeProcess process) {
        this(new ForcedReleases(process), new LeaderWatches(process));
    }
}
