package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Members;
import io.zab.OutcomeUnknownException;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.ZabNodeBuilder;
import io.zab.message.Message;
import io.zab.message.RecordKind;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("integration")
class InterruptedVoterChangeTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final VoterChange GROWTH = VoterChange.create().add(2).settingsUpdated();

    private final RuntimeCluster cluster = new RuntimeCluster("interrupted", 2);

    /** Set when the leader sends the change. Until then, the new voter must acknowledge every record to catch up. */
    private volatile boolean losingAcks;

    @Test
    void changeWhoseLeaderStopsAfterAppendingItHasAnUnknownOutcomeAndIsSafeToRepeat() {
        try (cluster) {
            cluster.start(
                    1, builder -> builder.dynamicMembership().peers("1=a:1").transport(new LosingAcks()));
            cluster.leader();
            cluster.start(2, builder -> builder.dynamicMembership().transport(new LosingAcks()));

            CompletableFuture<Members> change = cluster.node(1).admin().change(GROWTH, WAIT);
            cluster.await(
                    "the change to start",
                    () -> losingAcks && !members().pendingVoters().isEmpty());
            assertThat(members().voters()).containsExactly(PeerId.of(1));
            cluster.close(1);

            assertThatThrownBy(change::join)
                    .cause()
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("repeat the request");
            losingAcks = false;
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
            return new ForwardingEndpoint(() -> real) {
                @Override
                public void send(PeerId to, long link, Message message) {
                    if (message instanceof Message.Records records
                            && records.batch() != null
                            && records.batch().kind() == RecordKind.CONFIGURATION) {
                        losingAcks = true;
                    }
                    if (!(losingAcks && message instanceof Message.Ack)) {
                        real.send(to, link, message);
                    }
                }
            };
        }

        @Override
        public void close() {}
    }
}
