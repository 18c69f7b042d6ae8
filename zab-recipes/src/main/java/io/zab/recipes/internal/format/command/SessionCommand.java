package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import io.zab.recipes.internal.format.ClaimId;

/** The commands of the sessions. */
public sealed interface SessionCommand extends Command {
    /** In {@link SessionCommand.Suspect}: the sessions of all peers. */
    int ALL_PEERS = 0;

    /** Opens a session for the proposer, unless it has one with this nonce. */
    @Tag(1)
    record Open(long nonce, long leaseNanos, boolean fastRelease) implements SessionCommand {}

    @Tag(2)
    record Suspect(int peer) implements SessionCommand {}

    @Tag(3)
    record Refute(long session, long suspicion) implements SessionCommand {}

    @Tag(4)
    record Close(long session) implements SessionCommand {}

    /** Ends a peer's sessions that opted in to fast release and were opened at or before a zxid. */
    @Tag(5)
    record ReleaseGone(int peer, long openedThrough) implements SessionCommand {}

    /** Ends a claim: releases a hold or cancels a wait. */
    @Tag(6)
    record Withdraw(ClaimId claim) implements SessionCommand {}
}
