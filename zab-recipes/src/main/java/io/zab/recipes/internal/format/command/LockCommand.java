package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Kind;

/** The commands that mount version 2 adds to the locks. */
public sealed interface LockCommand extends Command {
    /** Revokes the holds with this token. The result tells whether there is one. */
    @Tag(1)
    record Revoke(Kind kind, String name, long token) implements LockCommand {}

    /** Enters an election with a payload. */
    @Tag(2)
    record Campaign(ClaimId claim, String name, byte[] payload) implements LockCommand {}
}
