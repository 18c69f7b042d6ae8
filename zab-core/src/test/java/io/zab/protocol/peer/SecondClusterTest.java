package io.zab.protocol.peer;

import static io.zab.protocol.TestChange.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.ClusterClaim;
import io.zab.message.ConfigurationEntry;
import io.zab.message.FormationId;
import io.zab.message.HistoryRange;
import io.zab.message.Promise;
import io.zab.message.Recovered;
import io.zab.protocol.ForeignNode;
import io.zab.protocol.IdentitySettings;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How peer 1 reacts to a node that has its cluster name and another cluster id. */
class SecondClusterTest {
    private static final IdentitySettings WAITS = new IdentitySettings(false, null, Duration.ofSeconds(2));
    private static final long EPOCH = 100;

    private static ForeignNode foreign(ClusterClaim claim, int... listed) {
        return new ForeignNode(PeerId.of(2), OnePeer.storage(2), new FormationId(new UUID(5, 5)), ids(listed), claim);
    }

    private static OnePeer start(int listed, int level, Recovered recovered) {
        return new OnePeer(1, listed, recovered, PeerSettings.Limits.defaults(), level, WAITS).withEmptyReads();
    }

    private static Recovered empty() {
        return new Recovered(OnePeer.storage(1), Promise.NONE, null, OnePeer.range(), List.of());
    }

    private static Recovered soleVoter(String origin) {
        Zxid configured = Zxid.of(1, 1);
        Zxid entry = origin.equals("bootstrapped") ? Zxid.of(1, 0) : configured;
        HistoryRange range = origin.equals("unused") ? OnePeer.range("1:1") : OnePeer.range("1:1", "99:4");
        return new Recovered(
                OnePeer.storage(1),
                OnePeer.promise(EPOCH, 1),
                null,
                range,
                List.of(new ConfigurationEntry(entry, OnePeer.configuration(1), configured)));
    }

    private static OnePeer run(OnePeer peer, int millis) {
        for (int passed = 0; passed < millis; passed += 10) {
            peer.durable().round(10);
        }
        return peer;
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case | own origin | serves | other serves | is sole voter | restored | used | epoch | lists 1 | gives way
            unused beside a serving cluster       | unused       | false | true  | false | false | true  | 5   | false | true
            unused beside a stray old node        | unused       | false | false | false | false | true  | 5   | true  | false
            unused beside a grown restore         | unused       | false | false | false | false | true  | 99  | true  | true
            unused beside a later restore         | unused       | false | false | true  | true  | false | 101 | true  | true
            unused beside an earlier restore      | unused       | false | false | true  | true  | false | 99  | true  | false
            unused beside an equal restore        | unused       | false | false | true  | true  | false | 100 | true  | false
            unused beside one that has served     | unused       | false | false | true  | true  | true  | 99  | true  | true
            restarting beside an unused restore   | restored     | false | false | true  | true  | false | 500 | true  | false
            restarting beside a serving one       | restored     | false | true  | true  | true  | true  | 5   | true  | true
            restarting beside one with other list | restored     | false | true  | true  | true  | true  | 500 | false | false
            restarting beside the old cluster     | restored     | false | true  | false | false | true  | 5   | true  | false
            serving beside a grown restore        | restored     | true  | true  | false | false | true  | 99  | true  | true
            serving beside one node of a restore  | restored     | true  | false | false | false | true  | 500 | true  | false
            serving beside a later restore        | restored     | true  | true  | true  | true  | true  | 500 | true  | true
            serving beside an earlier restore     | restored     | true  | true  | true  | true  | true  | 5   | true  | false
            serving beside a starting one         | restored     | true  | false | true  | true  | true  | 500 | true  | false
            serving beside an old sole voter      | restored     | true  | true  | true  | false | true  | 500 | true  | false
            new cluster beside an old restore     | bootstrapped | true  | true  | true  | true  | true  | 500 | true  | false
            """)
    void soleVoterGivesWayOnlyByRule(
            String name,
            String origin,
            boolean serves,
            boolean otherServes,
            boolean sole,
            boolean restored,
            boolean used,
            long epoch,
            boolean listsThis,
            boolean givesWay) {
        OnePeer one = run(start(2, 2, soleVoter(origin)), serves ? 3000 : 1000);
        assertThat(one.peer.claim().serving()).isEqualTo(serves);

        ClusterClaim claim = new ClusterClaim(otherServes, sole, restored, used, epoch);
        one.peer.foreignNode(listsThis ? foreign(claim, 1, 2) : foreign(claim, 2));
        run(one, 20_000);

        assertThat(one.role()).as(name).isEqualTo(givesWay ? Role.LOOKING : Role.LEADING);
        assertThat(one.peer.claim().soleVoter()).isEqualTo(!givesWay);
    }

    /** Peer 4 is not listed. */
    @Test
    void unusedRestoreLeadsExactlyIfEveryListedPeerThatMayServeUnderAnotherNameHasStopped() {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            OnePeer one = start(3, 2, soleVoter("unused"));
            Set<PeerId> running = new HashSet<>();
            for (int step = random.nextInt(10); step > 0; step--) {
                PeerId peer = PeerId.of(2 + random.nextInt(3));
                int event = random.nextInt(4);
                if (event == 0) {
                    one.peer.connectionRefused(peer);
                    running.remove(peer);
                } else {
                    one.peer.otherCluster(
                            peer, event == 1 ? null : new ClusterClaim(event == 2, false, false, true, 5));
                    if (event != 3 && peer.value() != 4) {
                        running.add(peer);
                    }
                }
                run(one, 100);
            }

            assertThat(run(one, 10_000).role())
                    .as("seed %d", seed)
                    .isEqualTo(running.isEmpty() ? Role.LEADING : Role.LOOKING);
            running.forEach(one.peer::connectionRefused);
            assertThat(run(one, 10_000).role()).as("seed %d", seed).isEqualTo(Role.LEADING);
        }
    }

    @ParameterizedTest
    @CsvSource({"restored", "bootstrapped"})
    void soleVoterThatHasLedIgnoresAClusterOfAnotherName(String origin) {
        OnePeer one = start(2, 2, soleVoter(origin));

        one.peer.otherCluster(PeerId.of(2), new ClusterClaim(true, false, false, true, 500));

        assertThat(run(one, 20_000).role()).isEqualTo(Role.LEADING);
    }

    @Test
    void leaderOfSeveralVotersIgnoresEveryClaim() {
        OnePeer one =
                start(3, 2, OnePeer.formed(1, 3, OnePeer.promise(1, 1), "1:1")).established(OnePeer.range("1:1"), 3);

        one.peer.foreignNode(foreign(new ClusterClaim(true, true, true, true, 500), 1, 2, 3));

        assertThat(one.round(10).role()).isEqualTo(Role.LEADING);
    }

    @Test
    void emptyPeerNeverBootstrapsAfterItHasSeenAForeignNode() {
        OnePeer one = run(start(1, 2, empty()), 1000);

        one.peer.foreignNode(foreign(null, 1, 2));

        assertThat(run(one, 60_000).role()).isEqualTo(Role.LOOKING);
        assertThat(one.peer.status().notReadyReason()).contains("peer 2 of an existing cluster");
    }

    @ParameterizedTest
    @CsvSource({"500, LOOKING", "3000, LEADING"})
    void singlePeerAtLevelOneLeadsAtOnceAndGivesWayOnlyRightAfterItsBootstrap(int millis, Role expected) {
        OnePeer one = run(start(1, 1, empty()), millis);
        assertThat(one.role()).isEqualTo(Role.LEADING);

        one.peer.foreignNode(foreign(null, 1, 2));

        assertThat(run(one, 20_000).role()).isEqualTo(expected);
    }
}
