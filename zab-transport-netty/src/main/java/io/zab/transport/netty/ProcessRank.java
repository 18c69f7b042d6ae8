package io.zab.transport.netty;

import io.zab.transport.netty.wire.Wire;

/**
 * Decides between two live processes with one id, in ascending order. The one that connected first need not be the one
 * that the cluster uses: after a restart, either may be first.
 */
enum ProcessRank {
    /** It has never accepted an epoch. */
    EMPTY,
    JOINED,
    /** It is an established leader, or up to date with one. */
    SERVING;

    static ProcessRank of(Wire.Claim claim) {
        if (claim.getServing()) {
            return SERVING;
        }
        return claim.getEpoch() == 0 ? EMPTY : JOINED;
    }
}
