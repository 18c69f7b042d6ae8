package io.zab.transport.netty;

import static io.zab.transport.netty.DynamicPeers.OBSERVER;
import static io.zab.transport.netty.DynamicPeers.at;
import static io.zab.transport.netty.DynamicPeers.listing;
import static io.zab.transport.netty.DynamicPeers.onLoop;
import static io.zab.transport.netty.DynamicPeers.plaintext;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.testkit.transport.FreePorts;
import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.Hello;
import io.zab.transport.netty.ConnectionRefusedTest.Refusals;
import io.zab.transport.netty.codec.AddressCodec;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.wire.Wire;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that peers find each other when DNS or a peer's own entry does not say where it listens. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
@Tag("integration")
class AddressHintsTest {
    private static final InetAddress[] LOOPBACK = {InetAddress.getLoopbackAddress()};

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    private final PeerAddress first = peers.address(1);
    private final PeerAddress second = peers.address(2);
    private final PeerAddress third = peers.address(3);

    private static PeerAddress on(String host, PeerAddress address) {
        return new PeerAddress(address.peer(), host, address.port());
    }

    /** Returns a transport that resolves only {@code known}. */
    private static NettyTransport.Builder resolving(String... known) {
        return plaintext().names(host -> {
            if (!List.of(known).contains(host)) {
                throw new UnknownHostException(host);
            }
            return LOOPBACK;
        });
    }

    private TestPeer open(int level, int id, NettyTransport.Builder builder, PeerAddress... listed) {
        if (level == 2) {
            return peers.openDynamic(id, builder, listed);
        }
        SortedMap<PeerId, PeerAddress> where = new TreeMap<>();
        for (PeerAddress address : listed) {
            where.put(address.peer(), address);
        }
        return peers.open(listing(id, listed), builder, where);
    }

    private PeerAddress[] named() {
        return new PeerAddress[] {on("one", first), on("two", second), on("three", third)};
    }

    @ParameterizedTest(name = "level {0}, bound to {1}")
    @CsvSource({"1, 127.0.0.1", "1, 0.0.0.0", "2, 127.0.0.1", "2, 0.0.0.0"})
    void peersThatCannotResolveEachOtherConnectThroughWhatAThirdSees(int level, String bindHost) {
        open(level, 1, resolving("one"), named());
        TestPeer two = open(level, 2, resolving("one").bindHost(bindHost), named());
        TestPeer three = open(level, 3, resolving("one").bindHost(bindHost), named());

        TlsPeers.exchange(two, three);
    }

    @Test
    void anObserverReachesAVoterWhoseNameItCannotResolve() {
        open(2, 1, resolving("one"), named());
        TestPeer two = open(2, 2, resolving("one", "two"), named());

        TlsPeers.exchange(open(2, OBSERVER, resolving("one"), named()), two);
    }

    /** The handshake timeout is longer than a test waits for a link. */
    @Test
    void aHintEndsTheWaitForAHangingLookup() {
        CompletableFuture<InetAddress[]> answer = new CompletableFuture<>();
        NettyTransport.Builder hanging =
                plaintext().handshakeMillis(100_000).names(host -> host.equals("one") ? LOOPBACK : answer.join());
        try {
            open(2, 1, resolving("one"), named());
            TestPeer observer = open(2, OBSERVER, hanging, named());
            observer.link(1);

            TlsPeers.exchange(observer, open(2, 2, resolving("one", "two"), named()));
        } finally {
            answer.complete(LOOPBACK);
        }
    }

    @Test
    void aHintOutlivesThePeerThatReportedIt() {
        TestPeer one = open(1, 1, resolving("one"), named());
        TestPeer two = open(1, 2, resolving("one", "two"), named());
        TestPeer three = open(1, 3, resolving("one", "three"), named());
        TlsPeers.exchange(two, three);

        one.close();
        three.close();
        two.next(LinkEvent.Down.class, down -> down.peer() == 3);

        TlsPeers.exchange(two, open(1, 3, resolving("three"), named()));
    }

    @Test
    void aHintThatLeadsToAnotherClusterMakesNoLinkAndBlamesNoSetting() throws IOException {
        Hello base = listing(3, 1, 2, 3);
        Hello foreign = new Hello(
                "other",
                base.voters(),
                base.peer(),
                base.opening(),
                base.formation(),
                base.payloadBytesMax(),
                base.heartbeat(),
                base.followerTimeout());
        TestPeer two = open(1, 2, resolving("two"), named());
        try (ServerSocket reused = new ServerSocket(third.port(), 50, LOOPBACK[0]);
                RawPeer one = new RawPeer(second).link(listing(1, 1, 2, 3), 1)) {
            reused.setSoTimeout(20_000);
            one.send(AddressCodec.encodeHints(List.of(third)));

            try (Socket socket = reused.accept();
                    RawPeer stranger = new RawPeer(socket)) {
                stranger.readPreface();
                stranger.read();
                stranger.hello(foreign, 1);
                assertThat(stranger.read().getRefusal().getWhy()).contains("belongs to cluster \"other\"");
            }
            boolean linked = onLoop(two, _ -> two.linked(3));
            assertThat(linked).isFalse();
            assertThat(two.all(LinkEvent.Unreachable.class))
                    .noneMatch(event -> String.valueOf(event.why()).contains("\"other\""));
        }
    }

    @Test
    void aPeerUsesHintsOnlyOnceItHasAClusterIdentity() {
        open(1, 1, resolving("one"), named());
        TestPeer two = open(1, 2, resolving("one", "two"), named());
        TlsPeers.exchange(two, open(1, 3, resolving("one", "three"), named()));
        TlsPeers.await("the hint", () -> hintForThird(two).isPresent());
        Hello base = two.hello();

        two.hello(new Hello(
                base.cluster(),
                base.voters(),
                base.peer(),
                base.opening(),
                null,
                base.payloadBytesMax(),
                base.heartbeat(),
                base.followerTimeout()));

        assertThat(hintForThird(two)).isEmpty();
    }

    private Optional<PeerAddress> hintForThird(TestPeer at) {
        return onLoop(
                at, endpoint -> Optional.ofNullable(endpoint.addressHints().of(third.peer())));
    }

    @Test
    void aLevel1LinkCarriesHintsInAPong() throws Exception {
        open(1, 1, resolving("one"), named());
        try (RawPeer old = new RawPeer(first).preface(1, 1).send(HelloCodec.encode(listing(2, 1, 2, 3), 1))) {
            old.readPreface();
            old.read();
            old.ready();

            Wire.Frame frame = old.read();
            assertThat(frame.hasPong()).isTrue();
            assertThat(AddressCodec.decode(frame.getPong().getHints()).values()).contains(second);
        }
    }

    @Test
    void anObserverMayNotSendHints() throws IOException {
        TestPeer one = peers.openDynamic(1, plaintext(), first);
        try (RawPeer observer = new RawPeer(first).link(listing(OBSERVER, 1), 1)) {
            observer.send(AddressCodec.encodeHints(List.of(second)));

            assertThat(one.next(LinkEvent.Down.class).detail()).contains("Only a listening peer may send");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void observersAndLaterVotersFindAVoterThatListsItselfAsAWildcard(boolean listedByFirst) {
        PeerAddress[] listed = listedByFirst ? new PeerAddress[] {first, second} : new PeerAddress[] {first};
        peers.openDynamic(1, plaintext(), listed);
        TestPeer two = peers.openDynamic(2, plaintext(), first, on("0.0.0.0", second));

        TestPeer observer = peers.openDynamic(OBSERVER, plaintext(), first);
        TlsPeers.exchange(observer, two);
        assertThat(observer.endpoint().learnedAddress(PeerId.of(2))).isEqualTo(second);

        TlsPeers.exchange(peers.openDynamic(3, plaintext(), first, on("0.0.0.0", third)), two);
    }

    @Test
    void aRefusalAtANameSaysWhereTheNameLeadsAndThatThePeerMayListenElsewhere() {
        TestPeer observer = peers.openDynamic(OBSERVER, resolving("one"), on("one", first));

        assertThat(TlsPeers.reported(observer, 1, "connection refused"))
                .contains("of 127.0.0.1", "its name resolves to another address on its own host", "bindHost");
    }

    @Test
    void aPeerIsReportedAsGoneOnlyAfterItsHintHasFailedToo() throws Exception {
        // The listed port is closed, as at a stale address that another host has now.
        PeerAddress stale =
                new PeerAddress(PeerId.of(3), "three", FreePorts.ports(1).get(0));
        SortedMap<PeerId, PeerAddress> where = new TreeMap<>(peers.addresses);
        where.put(stale.peer(), stale);
        Refusals refusals = new Refusals();
        ServerSocket moved = new ServerSocket(third.port(), 50, LOOPBACK[0]);
        try (NettyTransport transport = resolving("three").build();
                moved) {
            moved.setSoTimeout(20_000);
            var _ = transport.open(() -> listing(2, 1, 2, 3), where, refusals);
            try (RawPeer one = new RawPeer(second).link(listing(1, 1, 2, 3), 1)) {
                one.send(AddressCodec.encodeHints(List.of(at(3, third))));
                moved.accept().close();
                refusals.refused.clear();
                moved.accept().close();
                moved.accept().close();
                assertThat(refusals.refused).doesNotContain(stale.peer());

                moved.close();
                TlsPeers.await("the refusal", () -> refusals.refused.contains(stale.peer()));
            }
        }
    }

    @Test
    void theFrameKeepsItsBytes() {
        Wire.Frame frame = AddressCodec.encodeHints(List.of(new PeerAddress(PeerId.of(2), "::1", 7400)));

        assertThat(HexFormat.of().formatHex(frame.toByteArray())).isEqualTo("720e0a0c0a0a080212033a3a3118e839");
    }
}
