package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import io.zab.recipes.internal.format.ClaimId;

/** The commands for runs whose task was never called. */
public sealed interface UnlaunchedRunCommand extends Command {
    /**
     * States that this runner never launches a run with a token from {@code firstToken} to {@code lastToken}. It names
     * a range because the process may not know whether its last start has won.
     */
    @Tag(1)
    record GiveBack(String name, ClaimId runner, long firstToken, long lastToken) implements UnlaunchedRunCommand {}

    /** Claims a run that was given back, or skips it. */
    @Tag(2)
    record Reclaim(ClaimId runner, long revision, long token, long time, boolean skip)
            implements UnlaunchedRunCommand {}
}
