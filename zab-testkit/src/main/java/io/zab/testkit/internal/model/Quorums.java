package io.zab.testkit.internal.model;

import io.zab.PeerId;
import io.zab.message.Configuration;
import io.zab.message.StorageId;
import java.util.Collection;
import java.util.Set;

/** The quorum rules (B3, B5, M1), stated independently of the protocol's code. */
public final class Quorums {
    private Quorums() {}

    /** Whether {@code peers} include a majority of {@code voters}. */
    public static boolean isMajority(Set<PeerId> peers, Set<PeerId> voters) {
        int count = 0;
        for (PeerId voter : voters) {
            count += peers.contains(voter) ? 1 : 0;
        }
        return 2 * count > voters.size();
    }

    /** Whether some of these configurations list the peer, and all that do register this directory (rule M1). */
    public static boolean registers(Collection<Configuration> active, PeerId peer, StorageId storage) {
        boolean listed = false;
        for (Configuration configuration : active) {
            StorageId registered = configuration.voters().get(peer);
            if (registered != null && !registered.equals(storage)) {
                return false;
            }
            listed |= registered != null;
        }
        return listed;
    }
}
