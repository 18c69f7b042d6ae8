package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Members;
import io.zab.OutcomeUnknownException;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class InterruptedVoterChangeTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final VoterChange GROWTH = VoterChange.create().add(2).settingsUpdated();

    private final TestCluster cluster = new TestCluster("interrupted", 2);

    /** Acknowledgements of later records are lost. */
    private volatile Zxid acknowledgedMax = new Zxid(Long.MAX_VALUE);

    @Test
    void changeWhoseLeaderStopsAfterAppendingItHasAnUnknownOutcomeAndIsSafeToRepeat() {
        try (cluster) {
            cluster.start(1, builder -> builder.dynamicMembership().peers("1=a:1"));
            cluster.leader();
            cluster.start(2, builder -> builder.dynamicMembership().transport(new LosingAcks()));
            acknowledgedMax = cluster.node(2).propose(new byte[0], WAIT).join().zxid();

            CompletableFuture<Members> change = cluster.node(1).admin().change(GROWTH, WAIT);
            cluster.await(
                    "the change to start", () -> !members().pendingVoters().isEmpty());
            assertThat(members().voters()).containsExactly(PeerId.of(1));
            cluster.close(1);

            assertThatThrownBy(change::join)
                    .cause()
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("repeat the request");
            acknowledgedMax = new Zxid(Long.MAX_VALUE);
            cluster.start(1, ZabNodeBuilder::dynamicMembership);
            assertThat(cluster.node(cluster.leader())
                            .admin()
                            .change(GROWTH, WAIT)
                            .join()
                            .voters())
                    .hasSize(2);
        }
    }

    private Members members() {
        return cluster.node(1).admin().members();
    }

    private final class LosingAcks implements Transport {
        @Override
        public Endpoint open(Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> peers, LinkListener listener) {
            return open(hello, peers, listener, 1);
        }

        @Override
        public Endpoint open(
                Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> peers, LinkListener listener, int level) {
            Endpoint real = cluster.network.transport().open(hello, peers, listener, level);
            return new Endpoint() {
                @Override
                public void send(PeerId to, long link, Message message) {
                    if (!(message instanceof Message.Ack ack && ack.durable().isAfter(acknowledgedMax))) {
                        real.send(to, link, message);
                    }
                }

                @Override
                public void disconnect(PeerId peer, long link, String reason) {
                    real.disconnect(peer, link, reason);
                }

                @Override
                public void close() {
                    real.close();
                }
            };
        }

        @Override
        public void close() {}
    }
}
