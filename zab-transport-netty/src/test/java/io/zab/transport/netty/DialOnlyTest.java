package io.zab.transport.netty;

import static io.zab.transport.netty.DynamicPeers.OBSERVER;
import static io.zab.transport.netty.DynamicPeers.connectors;
import static io.zab.transport.netty.DynamicPeers.listing;
import static io.zab.transport.netty.DynamicPeers.plaintext;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.StartException;
import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.SampleMessages;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.Hello;
import io.zab.transport.LinkLoss;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.wire.Wire;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests wire version 2, and what peers outside its list can cost peer 1. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
@Tag("integration")
class DialOnlyTest {
    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    private final PeerAddress address = peers.address(1);
    private final List<RawPeer> clients = new ArrayList<>();

    @AfterEach
    void closeClients() throws IOException {
        for (RawPeer client : clients) {
            client.close();
        }
    }

    private TestPeer openOne() {
        return peers.openDynamic(1, plaintext(), address);
    }

    private RawPeer client() throws IOException {
        clients.add(new RawPeer(address));
        return clients.get(clients.size() - 1);
    }

    private Wire.Refusal refusalOf(Hello hello) throws IOException {
        RawPeer client = client().hello(hello, 1);
        client.readPreface();
        return client.read().getRefusal();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "1, 2, 2", "2, 2, 2", "1, 9, 2"})
    void aLinkHasTheHighestCommonVersion(int min, int max, int level) throws IOException {
        TestPeer one = peers.openDynamic(1, plaintext(), address, peers.address(2));
        RawPeer two = client().preface(min, max).send(HelloCodec.encode(listing(2, 1, 2), 1));
        assertThat(two.readPreface()).isEqualTo(2);
        assertThat(two.read().hasHello()).isTrue();
        two.ready();

        assertThat(one.level(2)).isEqualTo(level);
    }

    @Test
    void aLevel1PeerOffersOnlyVersion1() throws IOException {
        peers.open(1, plaintext());
        RawPeer newer = client().preface(2, 2);

        assertThat(newer.readPreface()).isEqualTo(1);
        assertThat(newer.read().getRefusal().getKind()).isEqualTo(Wire.Refusal.Kind.VERSION);
    }

    @Test
    void refusesAnUnknownLevel() {
        try (NettyTransport transport = NettyTransport.plaintext()) {
            assertThatThrownBy(() -> new TestPeer(transport, TlsPeers.helloOf(1), peers.addresses, 3))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("feature level 3");
        }
    }

    @Test
    void aDialOnlyPeerOpensNoPort() {
        TestPeer one = openOne();
        // Binding this port would fail, because peer 1 has it.
        TestPeer observer =
                peers.openDynamic(OBSERVER, plaintext().bindHost(address.host()).bindPort(address.port()), address);

        TlsPeers.exchange(observer, one);
        assertThat(peers.logged("listening on")).hasSize(1);
    }

    @Test
    void anObserverOfAnotherClusterIsNotToldThatItsIdIsInUse() throws IOException {
        openOne();
        Wire.Frame.Builder hello = HelloCodec.encode(listing(1, 2), 1).toBuilder();
        hello.getHelloBuilder().setCluster("other");
        RawPeer client = client().preface(1, 2).send(hello.build());
        client.readPreface();

        assertThat(client.read().getRefusal().getKind()).isEqualTo(Wire.Refusal.Kind.MISMATCH);
    }

    @Test
    void aListeningPeerTakesItsIdOverFromAnObserver() {
        TestPeer one = openOne();
        TestPeer observer = peers.openDynamic(2, plaintext(), address);
        TlsPeers.exchange(observer, one);

        TestPeer two = peers.openDynamic(2, plaintext(), address, peers.address(2));

        assertThat(one.next(LinkEvent.Down.class).loss()).isEqualTo(LinkLoss.REPLACED);
        observer.awaitIdInUse();
        TlsPeers.exchange(two, one);
        assertThat(one.all(LinkEvent.Down.class)).hasSize(1);
    }

    @Test
    void anUnlistedPeerThatNoLongerListensReturnsAsAnObserver() {
        TestPeer one = openOne();
        TestPeer two = peers.openDynamic(2, plaintext(), address, peers.address(2));
        TlsPeers.exchange(two, one);
        peers.awaitLogged("Peer 1: learned that peer 2");
        two.close();
        one.next(LinkEvent.Down.class);

        TlsPeers.exchange(peers.openDynamic(2, plaintext(), address), one);

        assertThat(one.endpoint().learnedAddress(PeerId.of(2))).isNull();
    }

    @Test
    void churnLeavesNoStateAndFewLogLines() throws IOException {
        TestPeer one = openOne();
        for (int id = OBSERVER; id < OBSERVER + 300; id++) {
            try (RawPeer observer = new RawPeer(address)) {
                if (id % 3 == 0) {
                    // This one leaves in the middle of its handshake.
                    observer.hello(listing(id, 1), 1).readPreface();
                } else {
                    observer.link(listing(id, 1), 1);
                    one.link(id);
                }
            }
        }

        TlsPeers.await("all connectors to be dropped", () -> connectors(one).isEmpty());
        assertThat(one.all(LinkEvent.Down.class)).hasSize(200);
        assertThat(peers.security(1).plaintextLinks()).isEmpty();
        assertThat(peers.logged("link to observer")).hasSizeBetween(2, 10);
        assertThat(one.all(LinkEvent.Unreachable.class)).isEmpty();
    }

    @Test
    void limitsObserversButStillAcceptsListeningPeersAndReconnects() throws IOException {
        TestPeer one = openOne();
        Hello first = listing(OBSERVER, 1);
        client().link(first, 1);
        for (int id = OBSERVER + 1; id < OBSERVER + PeerConnectors.DIAL_ONLY_MAX; id++) {
            client().link(listing(id, 1), 1);
        }
        one.atLeast(PeerConnectors.DIAL_ONLY_MAX, LinkEvent.Up.class);

        assertThat(refusalOf(listing(50_000, 1)).getWhy()).contains("already has links to 160 observers");
        client().link(listing(2, 1, 2), 1);
        client().link(first, 2);
        clients.get(1).close();
        one.next(LinkEvent.Down.class, down -> down.peer() == OBSERVER + 1);
        client().link(listing(50_000, 1), 1);
        one.link(50_000);
    }

    @Test
    void limitsListeningPeersThatAreNotInItsList() throws IOException {
        TestPeer one = peers.openDynamic(1, plaintext(), address, peers.address(2));
        for (int id = 100; id < 100 + PeerConnectors.UNLISTED_MAX; id++) {
            client().link(listing(id, 1, id), 1);
        }

        assertThat(refusalOf(listing(99, 1, 99)).getWhy()).contains("64 listening peers that are not in its peers");
        client().link(listing(2, 1, 2), 1);
        one.link(2);
    }

    @Test
    void anObserverThatDoesNotReadGetsAQueueOf4Mib() throws IOException {
        TestPeer one = openOne();
        client().link(listing(OBSERVER, 1), 1);
        long link = one.link(OBSERVER);

        var chunk = SampleMessages.chunk(1, 64 << 10);
        for (int i = 0; i < 1024; i++) {
            one.endpoint().send(PeerId.of(OBSERVER), link, chunk);
        }

        assertThat(one.next(LinkEvent.Down.class).detail()).contains("more than " + (4 << 20) + " bytes are queued");
    }
}
