package io.zab.recipes.internal.format;

import io.zab.PeerId;

/** The ids of proposers, which are nodes or clients. */
public final class Peers {
    private static final int FIRST_LABEL = 10_000;

    private static final int LABELS = 16_384;

    private Peers() {}

    /** Returns whether a proposer is a client. */
    public static boolean isClient(int peer) {
        return peer > PeerId.MAX;
    }

    /** Returns a node's id, or a number that stands for a client. Labels can repeat, so no rule may use them. */
    public static PeerId label(int peer) {
        return PeerId.of(isClient(peer) ? FIRST_LABEL + peer % LABELS : peer);
    }
}
