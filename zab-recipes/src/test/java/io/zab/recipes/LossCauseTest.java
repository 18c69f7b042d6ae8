package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.message.Message;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The cause that a node gives for a lost session. A stall of the machine takes precedence over any other. */
@Timeout(120)
@Tag("integration")
class LossCauseTest {
    private static final int FOLLOWER = 2;

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final List<ZabNode> nodes = new ArrayList<>();
    private final List<Coordination> recipes = new ArrayList<>();
    private CompletableFuture<?> waiting;
    private volatile int starved;

    @BeforeEach
    void waitForALockAtAFollower() throws Exception {
        for (int id = 1; id <= 3; id++) {
            recipes.add(Coordination.create());
            nodes.add(ZabNode.builder()
                    .id(id)
                    .peers("1=a:7400,2=b:7400,3=c:7400")
                    .storage(Storage.inMemory())
                    .transport(new Starving(network.transport(id)))
                    .mount(recipes.get(id - 1).mount())
                    .start());
        }
        for (ZabNode node : nodes) {
            node.awaitReady(Duration.ofMinutes(1));
        }
        nodes.get(0).moveLeadership(PeerId.of(1)).get();
        recipes.get(FOLLOWER - 1).lock("shared").acquireBlocking();
        waiting = recipes.get(FOLLOWER - 1).lock("shared").acquire();
    }

    @AfterEach
    void close() {
        nodes.forEach(ZabNode::close);
    }

    @Test
    void nodeThatGetsHeartbeatsButNoRecordsSaysThatItLagged() throws Exception {
        starved = FOLLOWER;
        recipes.get(0).lock("other").acquireBlocking().close();

        assertThatThrownBy(waiting::get).hasMessageFindingMatch("this node lagged behind the log|this process stalled");
    }

    @Test
    void nodeThatIsCutOffSaysThatItHadNoQuorum() {
        network.cut(FOLLOWER, 1);
        network.cut(FOLLOWER, 3);

        assertThatThrownBy(waiting::get).hasMessageFindingMatch("this node had no quorum|this process stalled");
    }

    /** Keeps all records from the starved node, as a link with a long backlog does. */
    private final class Starving implements Transport {
        private final Transport transport;

        Starving(Transport transport) {
            this.transport = transport;
        }

        @Override
        public Endpoint open(Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener) {
            Endpoint endpoint = transport.open(hello, addresses, listener);
            return new Endpoint() {
                @Override
                public void send(PeerId to, long link, Message message) {
                    if (to.value() != starved || !(message instanceof Message.Records)) {
                        endpoint.send(to, link, message);
                    }
                }

                @Override
                public boolean sendNote(PeerId to, long link, byte[] note) {
                    return endpoint.sendNote(to, link, note);
                }

                @Override
                public void disconnect(PeerId peer, long link, String reason) {
                    endpoint.disconnect(peer, link, reason);
                }

                @Override
                public void close() {
                    endpoint.close();
                }
            };
        }

        @Override
        public void close() {
            transport.close();
        }
    }
}
