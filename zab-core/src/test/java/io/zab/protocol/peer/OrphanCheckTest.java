package io.zab.protocol.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.ClusterClaim;
import io.zab.message.FormationId;
import io.zab.message.PeerState;
import io.zab.protocol.DriverSettings;
import io.zab.protocol.ForeignNode;
import io.zab.protocol.OnePeer;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Peer 9 is a stateless observer of voters 1 to 3. */
class OrphanCheckTest {
    private OnePeer observer = observer(true);

    private static OnePeer observer(boolean stateless) {
        return new OnePeer(
                9,
                3,
                OnePeer.formed(9, 3, OnePeer.promise(1, 3), "1:5"),
                2,
                new DriverSettings(
                        /* groupsCommits= */ false,
                        () -> Zxid.NONE,
                        () -> 0,
                        /* database= */ null,
                        /* stopsIfOrphaned= */ stateless));
    }

    @ParameterizedTest
    @CsvSource({
        "down down down, LOOKING",
        "empty down down, LOOKING",
        "empty empty intact, LOOKING",
        "restored intact down, LOOKING",
        "stray down down, LOOKING",
        "empty empty down, STOPPED",
        "empty empty empty, STOPPED",
        "restored down down, STOPPED",
        "restored restored intact, STOPPED"
    })
    void observerStopsOnlyIfItsVotersWereReplaced(String voters, Role expected) {
        pass(voters, 4);
        assertThat(observer.role()).as("within the grace period").isEqualTo(Role.LOOKING);
        pass(voters, 2);
        assertThat(observer.role()).isEqualTo(expected);
    }

    @Test
    void observerWithADataDirectoryKeepsRunning() {
        observer = observer(false);
        pass("empty empty empty", 6);
        assertThat(observer.role()).isEqualTo(Role.LOOKING);
    }

    private void pass(String voters, int seconds) {
        for (int step = 0; step < 10 * seconds && observer.role() != Role.STOPPED; step++) {
            int id = 0;
            for (String state : voters.split(" ", -1)) {
                report(++id, state);
            }
            observer.round(100);
        }
    }

    private void report(int id, String state) {
        if (state.equals("empty") || state.equals("intact")) {
            String last = state.equals("empty") ? "0:0" : "1:5";
            observer.linkUp(id).receive(id, observer.notify(id, PeerState.LOOKING, last, null, null, 0));
        } else if (!state.equals("down")) {
            ClusterClaim claim = new ClusterClaim(state.equals("restored"), true, true, true, 7);
            observer.peer.foreignNode(new ForeignNode(
                    PeerId.of(id), OnePeer.storage(id), new FormationId(new UUID(99, 99)), new TreeSet<>(), claim));
        }
    }
}
