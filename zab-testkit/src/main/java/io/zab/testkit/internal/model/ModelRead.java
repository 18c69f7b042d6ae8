package io.zab.testkit.internal.model;

import io.zab.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * A simulated read.
 *
 * @param number identifies the peer, the process and the position among its reads, like a request number
 * @param client the client, which moves between peers
 * @param atLeast the oldest acceptable state, or null for a linearizable read
 */
public record ModelRead(long number, int client, @Nullable Zxid atLeast) {
    /** Whether the read must see every write acknowledged before it began. */
    public boolean linearizable() {
        return atLeast == null;
    }

    @Override
    public String toString() {
        return "read " + (int) number + " of process " + (int) (number >>> 32 & 0xFFFFFF) + " of peer "
                + (number >>> 56) + " by client " + client + (atLeast == null ? "" : " from " + atLeast + " on");
    }
}
