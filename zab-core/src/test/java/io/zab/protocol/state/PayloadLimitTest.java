package io.zab.protocol.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.message.Message;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule B12. Peer 1 leads a cluster with a limit of 1 MiB, and requests 4 MiB. */
class PayloadLimitTest {
    private static final int MIB = 1 << 20;

    private final OnePeer leader =
            new OnePeer(1, 3, OnePeer.formed(1, 3, OnePeer.promise(1, 1), "1:5"), PeerSettings.Limits.defaults(), 2);

    @BeforeEach
    void lead() {
        leader.established(OnePeer.range("1:5"), 2, 3);
        leader.peer.payloadLimit().request(4 * MIB);
        leader.requestsPayloadLimit(2, 2 * MIB);
    }

    private List<Integer> loggedLimits() {
        return leader.round(1).peer.configurations().stream()
                .map(entry -> entry.configuration().payloadBytesMax())
                .toList();
    }

    @Test
    void limitRisesToTheLowestRequestWhenItsConfigurationIsSealed() {
        leader.requestsPayloadLimit(3, 3 * MIB);
        assertThat(loggedLimits()).containsExactly(MIB, 2 * MIB);
        assertThat(leader.peer.payloadLimit().current()).isEqualTo(MIB);

        leader.durable()
                .receive(2, new Message.Ack(2, 2, leader.peer.status().last()))
                .round(1);

        assertThat(leader.peer.payloadLimit().current()).isEqualTo(2 * MIB);
    }

    @Test
    void secondRiseWaitsForTheFirst() {
        leader.requestsPayloadLimit(3, 3 * MIB).round(1).requestsPayloadLimit(2, 3 * MIB);

        assertThat(loggedLimits()).containsExactly(MIB, 2 * MIB);
    }

    @Test
    void voterWithoutAHigherRequestHoldsTheLimit() {
        for (int bytes : List.of(0, 1000, MIB)) {
            leader.requestsPayloadLimit(3, bytes);
            assertThat(loggedLimits()).containsExactly(MIB);
        }
    }

    @Test
    void requestEndsWithItsLink() {
        leader.linkDown(2).requestsPayloadLimit(3, 3 * MIB);

        assertThat(loggedLimits()).containsExactly(MIB);
        assertThat(leader.peer.payloadLimit().obstacle()).isEqualTo("voter 2 is not connected");
    }

    @Test
    void observerHoldsTheLimitUntilItShowsThatItCanFollow() {
        leader.linkUp(9).requestsPayloadLimit(3, 3 * MIB);
        assertThat(loggedLimits()).containsExactly(MIB);

        leader.requestsPayloadLimit(9, 0);
        assertThat(loggedLimits()).containsExactly(MIB, 2 * MIB);
    }

    @Test
    void bootstrapTakesTheHighestRequest() {
        leader.requestsPayloadLimit(3, 5 * MIB);
        assertThat(((PayloadAgreement) leader.peer.payloadLimit()).forBootstrap())
                .isEqualTo(5 * MIB);
    }
}
