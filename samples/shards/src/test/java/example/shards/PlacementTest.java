package example.shards;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.zab.PeerId;
import io.zab.Peers;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The catalog has the voters 1 and 2, and a shard also has 3. */
class PlacementTest {
    private static final Set<PeerId> SHARD = Set.of(PeerId.of(1), PeerId.of(2), PeerId.of(3));

    private static boolean requests(int self, String list, int leader) {
        var catalog = new TreeSet<>(Set.of(PeerId.of(1), PeerId.of(2)));
        return new Placement(PeerId.of(self), catalog, List.of(), Peers.parse(list))
                .requestsChange(SHARD, PeerId.of(leader));
    }

    @Test
    void aShardKeepsAVoterThatTheListStillHas() {
        for (int id = 1; id <= 3; id++) {
            assertFalse(requests(id, "1=a:7400,2=b:7400,3=c:7400", id));
            assertFalse(requests(id, "1=a:7400,2=b:7400,3=c:7400", 3));
        }
    }

    @Test
    void theLeaderRemovesAVoterThatItNoLongerLists() {
        assertTrue(requests(1, "1=a:7400,2=b:7400", 1));
        assertFalse(requests(2, "1=a:7400,2=b:7400", 1));
    }

    @Test
    void aFollowerRemovesALeaderThatItNoLongerLists() {
        assertTrue(requests(2, "1=a:7400,2=b:7400", 3));
    }
}
