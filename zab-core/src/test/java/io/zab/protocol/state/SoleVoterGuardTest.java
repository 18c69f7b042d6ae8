package io.zab.protocol.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.message.ClusterClaim;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

class SoleVoterGuardTest {
    /** The two nodes may run different versions, and must still agree on which gives way. */
    @Test
    void givesWayLikeTheReleasedVersionOnAllInputs() {
        for (long input = 0; input < 1024; input++) {
            BitSet bits = BitSet.valueOf(new long[] {input});
            ClusterClaim mine = new ClusterClaim(bits.get(0), true, bits.get(1), bits.get(2), 1);
            ClusterClaim theirs = new ClusterClaim(bits.get(3), bits.get(4), bits.get(5), bits.get(6), 1);

            assertThat(SoleVoterGuard.givesWay(mine, theirs, bits.get(7), bits.get(8), bits.get(9)))
                    .as("inputs %s", bits)
                    .isEqualTo(released(mine, theirs, bits.get(7), bits.get(8), bits.get(9)));
        }
    }

    /** The decision of version 0.3.0. */
    private static boolean released(
            ClusterClaim mine, ClusterClaim theirs, boolean outranked, boolean listed, boolean restoreEpoch) {
        boolean grown = theirs.used() && restoreEpoch;
        if (!mine.used()) {
            return theirs.serving() || (theirs.soleVoter() ? theirs.used() || outranked : grown);
        }
        if (!theirs.used() || !listed) {
            return false;
        }
        if (!theirs.soleVoter()) {
            return theirs.serving() && grown;
        }
        if (!mine.serving()) {
            return theirs.serving() || outranked;
        }
        return theirs.serving() && mine.restored() && theirs.restored() && outranked;
    }
}
