package io.zab.transport.netty;

import static io.zab.transport.netty.DynamicPeers.OBSERVER;
import static io.zab.transport.netty.DynamicPeers.listing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.StartException;
import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.Hello;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.keys.TlsFailures;
import io.zab.transport.netty.wire.Wire;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests observers over TLS, and that their shared certificate cannot act as a listening peer. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
@Tag("integration")
class TlsObserverTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");
    private static final TestKey SHARED =
            AUTHORITY.request("CN=observers").uris("zab://test/observer").issue();

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    @TempDir
    Path directory;

    private final PeerAddress first = peers.address(1);
    private final PeerAddress second = peers.address(2);

    private NettyTransport.Builder own(int id) {
        return TlsPeers.builder(AUTHORITY.peer(id).writePem(directory.resolve("" + id), AUTHORITY));
    }

    private NettyTransport.Builder shared() {
        return TlsPeers.builder(Tls.context(() -> SHARED.context(AUTHORITY))).reloadMillis(600_000);
    }

    private Wire.Refusal refusalOf(TestKey key, Hello hello) throws IOException {
        try (RawPeer client = new RawPeer(peers.connect(1, key.context(AUTHORITY)))) {
            client.hello(hello, 1).readPreface();
            Wire.Frame answer = client.read();
            assertThat(answer.hasRefusal()).as("%s", answer).isTrue();
            return answer.getRefusal();
        }
    }

    @Test
    void observersLinkWithTheSharedNameOrWithTheirOwn() {
        TestPeer one = peers.openDynamic(1, own(1), first);

        TlsPeers.exchange(peers.openDynamic(OBSERVER, shared(), first), one);
        TlsPeers.exchange(peers.openDynamic(OBSERVER + 1, shared(), first), one);
        TlsPeers.exchange(peers.openDynamic(7, own(7), first), one);
        assertThat(peers.security(1).plaintextLinks()).isEmpty();
    }

    @Test
    void observersLinkWithASharedKey() {
        TestKey key = TestAuthority.selfSigned();
        Tls tls = Tls.sharedKey(TestKey.write(directory.resolve("cluster.key"), key.keyPem() + key.chainPem()));

        TlsPeers.exchange(
                peers.openDynamic(OBSERVER, TlsPeers.builder(tls), first),
                peers.openDynamic(1, TlsPeers.builder(tls), first));
    }

    @Test
    void aListeningPeerDoesNotStartWithTheSharedName() {
        assertThatThrownBy(() -> peers.openDynamic(1, shared(), first))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("zab://test/1", "only a node with observer() may use");
    }

    @Test
    void anObserverDoesNotStartWithTheCertificateOfAVoter() {
        assertThatThrownBy(() -> peers.openDynamic(OBSERVER, own(1), first))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("zab://test/observer");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 9})
    void theSharedNameCannotSendTheHelloOfAListeningPeer(int id) throws IOException {
        TestPeer one = peers.openDynamic(1, own(1), first, second);
        TestPeer two = peers.openDynamic(2, own(2), first, second);
        TlsPeers.exchange(one, two);

        assertThat(refusalOf(SHARED, listing(id, 1, id)).getWhy()).isEqualTo(TlsFailures.IDENTITY_REFUSAL);

        TlsPeers.exchange(one, two);
        assertThat(one.all(LinkEvent.Down.class)).isEmpty();
    }

    /** Peer 2 is not in the list of peer 1, and the hello even has its boot id, which would normally reset its link. */
    @Test
    void theSharedNameCannotUseTheIdOfAKnownListeningPeer() throws IOException {
        TestPeer one = peers.openDynamic(1, own(1), first, peers.address(3));
        TestPeer two = peers.openDynamic(2, own(2), first, second);
        TlsPeers.exchange(one, two);
        Wire.Frame.Builder copy = HelloCodec.encode(two.hello(), Long.MAX_VALUE).toBuilder();
        copy.getHelloBuilder().clearVoters().addVoters(1);

        try (RawPeer client = new RawPeer(peers.connect(1, SHARED.context(AUTHORITY)))) {
            client.preface(1, 2).send(copy.build()).readPreface();
            assertThat(client.read().getRefusal().getWhy()).contains("has the id of a listening peer");
        }
        assertThat(refusalOf(SHARED, listing(1, 3)).getWhy()).contains("has the id of a listening peer");
        assertThat(refusalOf(SHARED, listing(3, 1)).getWhy()).contains("has the id of a listening peer");

        TlsPeers.exchange(one, two);
        assertThat(one.all(LinkEvent.Down.class)).isEmpty();
    }

    @Test
    void theSharedNameGetsNoLinkAtLevel1() throws IOException {
        peers.openDynamic(1, own(1), first, second);
        try (RawPeer client = new RawPeer(peers.connect(1, SHARED.context(AUTHORITY)))) {
            client.preface(1, 1).send(HelloCodec.encode(listing(2, 1), 1)).readPreface();

            assertThat(client.read().hasRefusal()).isTrue();
        }
    }

    @Test
    void theSharedNameCannotAnswerAtTheAddressOfAListeningPeer() throws IOException {
        try (SSLServerSocket server = (SSLServerSocket) SHARED.context(AUTHORITY)
                .getServerSocketFactory()
                .createServerSocket(first.port(), 8, InetAddress.getByName(first.host()))) {
            server.setSoTimeout(20_000);
            server.setNeedClientAuth(true);
            TestPeer observer = peers.openDynamic(OBSERVER, shared(), first);
            try (RawPeer accepted = new RawPeer(server.accept())) {
                assertThatThrownBy(accepted::readPreface).isInstanceOf(IOException.class);
            }

            TlsPeers.reported(observer, 1, "must have the URI name zab://test/1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab://other/observer", "zab://test/observer zab://test/2", "zab://test/Observer"})
    void refusesAnObserverWithOtherNames(String names) throws IOException {
        peers.openDynamic(1, own(1), first);
        TestKey key = AUTHORITY.request("CN=other").uris(names.split(" ")).issue();

        assertThat(refusalOf(key, listing(OBSERVER, 1)).getWhy()).isEqualTo(TlsFailures.IDENTITY_REFUSAL);
    }

    @Test
    void oneAddressHasASlotForEveryObserverButNoMore() throws IOException {
        TestPeer one = peers.openDynamic(1, own(1), first);
        List<RawPeer> clients = new ArrayList<>();
        try {
            while (clients.size() <= PendingHandshakes.PER_ADDRESS_MAX + PeerConnectors.DIAL_ONLY_MAX) {
                clients.add(new RawPeer(first));
            }

            assertThat(clients.get(0).bytesUntilClosed()).isZero();
            TlsPeers.reported(one, 0, "too many handshakes are pending");
            // The second is still open: it gets an alert.
            assertThat(clients.get(1).preface(1, 2).bytesUntilClosed()).isEqualTo(7);
        } finally {
            for (RawPeer client : clients) {
                client.close();
            }
        }
    }

    @Test
    @Tag("long")
    void fiftyObserversBehindOneAddressConnectToAStartingPeer() {
        try (NettyTransport transport = shared().build()) {
            for (int id = OBSERVER; id < OBSERVER + 50; id++) {
                new TestPeer(transport, listing(id, 1), new TreeMap<>(Map.of(PeerId.of(1), first)), 2);
            }

            TestPeer one = peers.openDynamic(1, own(1), first);

            for (int id = OBSERVER; id < OBSERVER + 50; id++) {
                one.link(id);
            }
            assertThat(peers.logged("too many")).isEmpty();
        }
    }
}
