package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerAddress;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.VoterChange;
import io.zab.ZabNode;
import java.io.DataInputStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the warning of a node whose peer list lacks a voter. */
@Timeout(180)
@Tag("integration")
class PeerListAdviceTest {
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    private static final class Stateless implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    private static ZabNode start(int id, NettyTransport transport, PeerAddress... listed) {
        return ZabNode.builder()
                .id(id)
                .peers(List.of(listed))
                .dynamicMembership()
                .storage(Storage.inMemory())
                .timeouts(new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(10), Duration.ofSeconds(10)))
                .transport(transport)
                .stateMachine(new Stateless())
                .start();
    }

    @Test
    void adviceGivesTheLearnedAddressOfAnAddedVoter() throws Exception {
        PeerAddress first = peers.address(1);
        PeerAddress second = peers.address(2);
        try (NettyTransport transport = DynamicPeers.plaintext().build();
                ZabNode founder = start(1, transport, first)) {
            founder.awaitReady(DEADLINE);
            try (ZabNode added = start(2, transport, first, second)) {
                added.awaitReady(DEADLINE);
                peers.awaitLogged("Peer 1: learned that peer 2 listens at");

                founder.admin()
                        .change(VoterChange.create().add(2).settingsUpdated(), DEADLINE)
                        .get();

                assertThat(peers.awaitLogged("Before the next start")).endsWith("set it to " + first + "," + second);
            }
        }
    }
}
