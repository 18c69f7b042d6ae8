package io.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("deprecation")
class NodeStatusTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deprecatedAccessorsAgreeWithTheirReplacements(boolean voter) {
        Zxid none = Zxid.NONE;
        NodeStatus status = new NodeStatus(
                "orders",
                PeerId.of(1),
                Role.LOOKING,
                null,
                0,
                none,
                none,
                none,
                none,
                false,
                voter,
                null,
                !voter,
                "no quorum",
                0,
                0,
                0,
                0,
                false,
                List.of(),
                List.of(),
                List.of(),
                null);

        assertThat(status.voter()).isEqualTo(voter).isEqualTo(status.counts());
        assertThat(status.bootstrapped()).isEqualTo(!voter).isEqualTo(status.formed());
        assertThat(status.notReadyReason()).isEqualTo("no quorum").isEqualTo(status.missing());
    }

    @Test
    void deprecatedPeerAccessorsAgreeWithTheirReplacements() {
        NodeStatus.Peer peer = new NodeStatus.Peer(PeerId.of(2), false, null, null, true, null, "connection refused");

        assertThat(peer.voter()).isTrue().isEqualTo(peer.counts());
        assertThat(peer.error()).isEqualTo("connection refused").isEqualTo(peer.trouble());
    }
}
