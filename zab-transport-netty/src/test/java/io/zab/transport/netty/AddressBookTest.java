package io.zab.transport.netty;

import static io.zab.transport.netty.DynamicPeers.OBSERVER;
import static io.zab.transport.netty.DynamicPeers.at;
import static io.zab.transport.netty.DynamicPeers.connectors;
import static io.zab.transport.netty.DynamicPeers.listing;
import static io.zab.transport.netty.DynamicPeers.plaintext;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.SampleMessages;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.netty.codec.AddressCodec;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.wire.Wire;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how peers announce, learn and forget addresses. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
@Tag("integration")
class AddressBookTest {
    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    private final PeerAddress first = peers.address(1);
    private final PeerAddress second = peers.address(2);
    private final PeerAddress third = peers.address(3);

    private static List<PeerAddress> announced(RawPeer at) throws Exception {
        Wire.Frame frame = at.read();
        assertThat(frame.hasAddresses()).as("%s", frame).isTrue();
        return List.copyOf(AddressCodec.decode(frame.getAddresses()).values());
    }

    @Test
    void aLearnedAddressReplacesAStaleOne() {
        peers.openDynamic(1, plaintext(), first, second);
        TestPeer observer = peers.openDynamic(OBSERVER, plaintext(), first, second);
        TestPeer two = peers.openDynamic(2, plaintext(), first, second);
        TlsPeers.exchange(observer, two);

        two.close();
        observer.next(LinkEvent.Down.class);
        TestPeer moved = peers.openDynamic(2, plaintext(), first, at(2, third));

        TlsPeers.exchange(observer, moved);
        peers.awaitLogged("learned that peer 2 listens at " + third.hostAndPort());
    }

    @Test
    void aLearnedAddressOutlivesThePeerThatAnnouncedIt() {
        TestPeer one = peers.openDynamic(1, plaintext(), first);
        TestPeer two = peers.openDynamic(2, plaintext(), first, second);
        TestPeer observer = peers.openDynamic(OBSERVER, plaintext(), first);
        observer.link(2);

        one.close();
        two.close();
        observer.next(LinkEvent.Down.class, down -> down.peer() == 2);

        TlsPeers.exchange(observer, peers.openDynamic(2, plaintext(), first, second));
    }

    @Test
    void theConfiguredAddressIsStillTriedAfterAnotherWasLearned() {
        TestPeer one = peers.openDynamic(1, plaintext(), first);
        TestPeer moved = peers.openDynamic(2, plaintext(), first, at(2, third));
        TestPeer observer = peers.openDynamic(OBSERVER, plaintext(), first, second);
        observer.link(2);

        one.close();
        moved.close();
        observer.next(LinkEvent.Down.class, down -> down.peer() == 2);

        TlsPeers.exchange(observer, peers.openDynamic(2, plaintext(), second));
    }

    @Test
    void announcesOnlyItsOwnAddressAndThoseOfItsLinkedPeers() throws Exception {
        peers.openDynamic(1, plaintext(), first);
        try (RawPeer observer = new RawPeer(first).link(listing(OBSERVER, 1), 1)) {
            assertThat(announced(observer)).containsExactly(first);
            long closing;
            try (RawPeer two = new RawPeer(first).link(listing(2, 1, 2), 1)) {
                two.send(AddressCodec.encode(List.of(second, third)));

                assertThat(announced(observer)).containsExactly(first, second);
                closing = System.nanoTime();
            }
            assertThat(announced(observer)).containsExactly(first);
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - closing))
                    .as("the withdrawal leaves time for an election")
                    .isGreaterThanOrEqualTo(AddressBook.WITHDRAWAL_DELAY_MILLIS);
        }
    }

    @Test
    void forgetsAnUnreachableAddressOnlyWhileAnotherLinkIsUp() throws Exception {
        long forgetMillis = 100;
        TestPeer one = peers.openDynamic(1, plaintext().forgetMillis(forgetMillis), first);
        TestPeer two = peers.openDynamic(2, plaintext(), first, second);
        peers.awaitLogged("Peer 1: learned that peer 2");
        two.close();
        one.next(LinkEvent.Down.class);

        // Each check of the book runs before the next of these timers.
        for (int i = 0; i < 20; i++) {
            CountDownLatch due = new CountDownLatch(1);
            var _ = ((NettyEndpoint) one.endpoint()).schedule(due::countDown, forgetMillis / 10, TimeUnit.MILLISECONDS);
            assertThat(due.await(20, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(connectors(one)).containsExactly(2);

        peers.openDynamic(3, plaintext(), first, third);
        TlsPeers.await("only peer 3 to be known", () -> connectors(one).equals(List.of(3)));
    }

    @Test
    void keepsAtMost64LearnedAddressesAndPrefersCurrentOnes() throws Exception {
        TestPeer one = peers.openDynamic(1, plaintext(), first, second);
        try (RawPeer two = new RawPeer(first).link(listing(2, 1, 2), 1)) {
            for (int from : List.of(100, 200)) {
                List<Integer> ids = IntStream.range(from, from + AddressBook.LEARNED_MAX)
                        .boxed()
                        .toList();
                two.send(AddressCodec.encode(
                        ids.stream().map(id -> at(id, third)).toList()));

                TlsPeers.await(
                        "exactly the new addresses",
                        () -> connectors(one).stream()
                                .filter(id -> id != 2)
                                .toList()
                                .equals(ids));
            }
        }
    }

    @Test
    void aLevel1LinkCarriesNoAddresses() throws IOException {
        TestPeer one = peers.openDynamic(1, plaintext(), first, second);
        try (RawPeer old = new RawPeer(first).preface(1, 1).send(HelloCodec.encode(listing(2, 1, 2), 1))) {
            old.readPreface();
            old.read();
            old.ready();
            one.send(2, SampleMessages.ordinary(1));
            assertThat(old.read().hasAck()).isTrue();

            old.send(AddressCodec.encode(List.of(second)));

            assertThat(old.read().getGoodbye().getWhy()).contains("Only a listening peer at level 2");
        }
    }

    @Test
    void anObserverMayNotAnnounceAddresses() throws IOException {
        TestPeer one = peers.openDynamic(1, plaintext(), first);
        try (RawPeer observer = new RawPeer(first).link(listing(OBSERVER, 1), 1)) {
            observer.send(AddressCodec.encode(List.of(second)));

            assertThat(one.next(LinkEvent.Down.class).detail()).contains("Only a listening peer at level 2");
            assertThat(connectors(one)).doesNotContain(2);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0, localhost, 1, 1, Peer id 0 is outside",
        "3, '', 1, 1, invalid address",
        "3, 'a\nb', 1, 1, 'address \"a?b:1\"'",
        "3, localhost, 0, 1, invalid address",
        "3, localhost, 65536, 1, invalid address",
        "3, localhost, 1, 2, announced twice",
        "3, localhost, 1, 65, at most 64 are allowed"
    })
    void anInvalidAnnouncementBreaksTheLink(int id, String host, int port, int times, String reason)
            throws IOException {
        TestPeer one = peers.openDynamic(1, plaintext(), first);
        Wire.Frame.Builder frame = Wire.Frame.newBuilder();
        for (int i = 0; i < times; i++) {
            frame.getAddressesBuilder()
                    .addAddressesBuilder()
                    .setPeer(id)
                    .setHost(host)
                    .setPort(port);
        }
        try (RawPeer two = new RawPeer(first).link(listing(2, 1, 2), 1)) {
            two.send(frame.build());

            assertThat(one.next(LinkEvent.Down.class).detail()).contains(reason);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0.0.0.0, false, false",
        "::, false, false",
        "127.0.1.1, true, true",
        "::1, true, true",
        "localhost, true, true",
        "zab-0.zab.example, true, false",
        "a b, false, false"
    })
    void classifiesHostsThatOtherMachinesCannotUse(String host, boolean announceable, boolean loopback) {
        PeerAddress address = new PeerAddress(PeerId.of(1), host, 7400);

        assertThat(AddressCodec.isAnnounceable(address)).isEqualTo(announceable);
        assertThat(AddressCodec.isLoopback(address)).isEqualTo(loopback);
    }

    @Test
    void aRefusalAtOnlyOneOfTwoAddressesIsNoEvidenceThatThePeerIsDown() {
        PeerAddress learned = at(2, third);
        PeerAddresses addresses = new PeerAddresses(second);
        assertThat(addresses.learn(second)).isFalse();
        assertThat(addresses.learn(learned)).isTrue();

        assertThat(IntStream.range(0, 4).mapToObj(_ -> addresses.next()))
                .containsExactly(
                        new PeerAddresses.Attempt(learned, 0),
                        new PeerAddresses.Attempt(second, 0),
                        new PeerAddresses.Attempt(learned, 1),
                        new PeerAddresses.Attempt(second, 1));
        assertThat(addresses.onRefused(second)).isFalse();
        assertThat(addresses.onRefused(learned)).isTrue();
        addresses.onLinkUp(learned);
        assertThat(addresses.onRefused(second)).isFalse();
    }

    @Test
    void theFrameKeepsItsBytes() {
        Wire.Frame frame = AddressCodec.encode(List.of(new PeerAddress(PeerId.of(2), "b", 7400)));

        assertThat(HexFormat.of().formatHex(frame.toByteArray())).isEqualTo("8a010a0a08080212016218e839");
    }
}
