package io.zab.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.BootId;
import io.zab.message.FormationId;
import io.zab.message.Opening;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that mismatched peers are refused, with a reason that reads correctly on both sides. */
class HelloTest {
    private static final FormationId ONE = new FormationId(new UUID(1, 1));
    private static final FormationId OTHER = new FormationId(new UUID(2, 2));

    private static SortedSet<PeerId> ids(int... ids) {
        SortedSet<PeerId> set = new TreeSet<>();
        for (int id : ids) {
            set.add(PeerId.of(id));
        }
        return set;
    }

    private static Hello hello(
            int peer, String cluster, SortedSet<PeerId> voters, @Nullable FormationId clusterId, int payloadBytesMax) {
        Opening opening =
                new Opening(new StorageId(new UUID(peer, 1)), new BootId(new UUID(peer, 2)), Promise.NONE, Zxid.NONE);
        return new Hello(
                cluster,
                voters,
                PeerId.of(peer),
                opening,
                clusterId,
                payloadBytesMax,
                Duration.ofMillis(50),
                Duration.ofMillis(300));
    }

    private static Hello usual(int peer) {
        return hello(peer, "orders", ids(1, 2, 3), ONE, 1000);
    }

    private static void assertRefused(Hello one, Hello other, String... expected) {
        assertThat(Hello.whyNotLinked(one, other)).contains(expected);
        assertThat(Hello.whyNotLinked(other, one))
                .as("refused in the other direction too")
                .isNotNull();
    }

    @Test
    void linksTwoPeersOfOneCluster() {
        assertThat(Hello.whyNotLinked(usual(1), usual(2))).isNull();
        assertThat(Hello.whyNotLinked(usual(1), hello(2, "orders", ids(1, 2, 3), null, 1000)))
                .as("a new directory has no cluster id yet")
                .isNull();
    }

    @Test
    void anotherClusterIsRefused() {
        Hello foreign = hello(2, "shop", ids(1, 2, 3), ONE, 1000);
        assertRefused(usual(1), foreign, "peer 2 belongs to cluster \"shop\"", "peer 1 belongs to \"orders\"");
        assertRefused(foreign, usual(1), "peer 1 belongs to cluster \"orders\"", "peer 2 belongs to \"shop\"");
    }

    @Test
    void theSameIdIsRefused() {
        assertRefused(usual(1), usual(1), "both peers have the id 1");
    }

    @Test
    void unconfiguredPeerIsRefused() {
        assertRefused(
                usual(1), hello(4, "orders", ids(1, 2, 3, 4), ONE, 1000), "peer 4 is not among the peers", "[1, 2, 3]");
    }

    /** A peer with a shorter list would count different majorities. */
    @Test
    void anotherListOfPeersIsRefused() {
        assertRefused(
                usual(1),
                hello(2, "orders", ids(1, 2), ONE, 1000),
                "peer 2 was configured with peers [1, 2], but peer 1 with [1, 2, 3]");
    }

    @Test
    void anotherPayloadLimitIsAccepted() {
        assertThat(Hello.whyNotLinked(usual(1), hello(2, "orders", ids(1, 2, 3), ONE, 2000)))
                .isNull();
    }

    @Test
    void anotherFormationIsRefused() {
        assertRefused(
                usual(1),
                hello(2, "orders", ids(1, 2, 3), OTHER, 1000),
                "peer 2 has the cluster id " + OTHER,
                "peer 1 has " + ONE);
    }

    @Test
    void levelTwoComparesListsOnlyBetweenListeningPeersWithoutAFormation() {
        Hello joiner = hello(4, "orders", ids(1, 2, 3, 4), null, 1000);
        Hello founder = hello(1, "orders", ids(1, 2, 3), null, 1000);
        Hello observer = hello(9, "orders", ids(2), null, 1000);

        assertThat(Hello.whyNotLinked(usual(1), joiner, 2)).isNull();
        assertThat(Hello.whyNotLinked(joiner, usual(1), 2)).isNull();
        assertThat(Hello.whyNotLinked(founder, observer, 2)).isNull();
        assertThat(Hello.whyNotLinked(founder, joiner, 2)).contains("Give every peer the same ids");
        assertThat(Hello.whyNotLinked(usual(1), hello(4, "orders", ids(4), OTHER, 1000), 2))
                .contains("two clusters were formed");
    }

    @Test
    void levelTwoRefusesAnObserverWithAListedIdAndTwoObservers() {
        Hello observer = hello(3, "orders", ids(1), null, 1000);

        assertThat(observer.collidesWith(usual(1))).isTrue();
        assertThat(usual(3).collidesWith(usual(1))).isFalse();
        assertThat(Hello.whyNotLinked(usual(1), observer, 2))
                .contains("observer 3 has an id that peer 1 lists")
                .isEqualTo(Hello.whyNotLinked(observer, usual(1), 2));
        assertThat(Hello.whyNotLinked(observer, hello(9, "orders", ids(1), null, 1000), 2))
                .contains("both observers");
    }

    @Test
    void refusalOfAnObserverBeginsWithTheFixedVoters() {
        assertThat(Hello.whyNotLinked(usual(1), hello(9, "orders", ids(1, 2, 3), null, 1000)))
                .startsWith("node 9 is an observer")
                .contains("fixedVoters()");
    }

    @Test
    void levelOneRefusesObserversAndJoinersAndNamesTheSetting() {
        assertRefused(usual(1), hello(9, "orders", ids(1, 2, 3), null, 1000), "node 1 has fixed voters");
        assertRefused(usual(1), hello(4, "orders", ids(1, 2, 3, 4), null, 1000), "fixedVoters()");
    }
}
