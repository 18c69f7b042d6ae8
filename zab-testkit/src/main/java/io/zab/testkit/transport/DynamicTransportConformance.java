package io.zab.testkit.transport;

import static io.zab.testkit.transport.SampleMessages.ordinary;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.message.FormationId;
import io.zab.transport.Hello;
import io.zab.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A JUnit suite that checks what feature level 2 adds to the contract of {@link Transport}: dial-only peers, learned
 * addresses and id collisions. Extend it beside {@link TransportConformance} if your transport supports that level.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
public abstract class DynamicTransportConformance extends TransportFixture {
    private static final int OBSERVER = 40_000;

    private final FormationId clusterId = new FormationId(UUID.randomUUID());

    /**
     * Creates the transport for one peer. The suite closes it.
     *
     * @param id the peer's id; an id above 3 belongs to a dial-only peer
     * @return a transport that can reach all others created in the same test
     */
    @Override
    protected abstract Transport transport(int id);

    @Test
    void aLinkHasTheLowerLevelOfItsEnds() {
        TestPeer one = openListing(2, 1, 1, 2, 3);
        TestPeer two = openListing(2, 2, 1, 2, 3);
        TestPeer old = openListing(1, 3, 1, 2, 3);

        assertEquals(List.of(2, 2, 1, 1), List.of(one.level(2), two.level(1), one.level(3), old.level(1)));
        exchange(one, two);
        exchange(one, old);
        assertEquals(List.of(), losses(old));
    }

    @Test
    void aDialOnlyPeerLinksToEveryListeningPeerAndReconnects() {
        TestPeer observer = openListing(2, OBSERVER, 1, 2);
        TestPeer one = openListing(2, 1, 1, 2);
        exchange(observer, one);
        exchange(observer, openListing(2, 2, 1, 2));

        one.endpoint().disconnect(PeerId.of(OBSERVER), one.link(OBSERVER), "the test wants it");

        one.next(LinkEvent.Down.class);
        observer.next(LinkEvent.Down.class);
        exchange(observer, one);
        assertEquals(0, observer.idInUseCalls());
    }

    @Test
    void acceptsAListeningPeerThatIsNotInItsList() {
        exchange(openListing(2, 1, 1), openListing(2, 2, 1, 2));
    }

    @Test
    void oneLiveAddressIsEnoughToFindAllListeningPeers() {
        openListing(2, 1, 1);
        TestPeer observer = openListing(2, OBSERVER, 1);
        observer.link(1);

        TestPeer two = openListing(2, 2, 1, 2);
        TestPeer three = openListing(2, 3, 1, 3);

        exchange(two, three);
        exchange(observer, two);
        exchange(observer, three);
    }

    @Test
    void tellsASecondDialOnlyPeerThatItsIdIsInUseAndKeepsTheFirst() {
        TestPeer one = openListing(2, 1, 1);
        TestPeer first = openListing(2, OBSERVER, 1);
        exchange(first, one);

        TestPeer second = openListing(2, OBSERVER, 1);

        second.awaitIdInUse();
        exchange(first, one);
        assertEquals(List.of(), losses(one));
        assertEquals(0, first.idInUseCalls());
        first.close();
        second.link(1);
    }

    @Test
    void tellsADialOnlyPeerThatAListedPeerHasItsId() {
        TestPeer one = openListing(2, 1, 1, 2, 3);

        openListing(2, 3, 1).awaitIdInUse();

        assertFalse(one.linked(3));
    }

    @Test
    void explainsWhyAnObserverCannotLinkToALevel1Peer() {
        TestPeer old = openListing(1, 1, 1, 2, 3);
        TestPeer observer = openListing(2, OBSERVER, 1);

        for (TestPeer side : List.of(observer, old)) {
            side.next(
                    LinkEvent.Unreachable.class,
                    event -> String.valueOf(event.why()).contains("node 1 has fixed voters"));
        }
        assertEquals(0, observer.idInUseCalls());
    }

    /** Opens a peer with a history. It is dial-only unless {@code listed} has its id. */
    private TestPeer openListing(int level, int id, int... listed) {
        Hello base = hello(id, "test", clusterId, Duration.ofSeconds(20));
        Hello hello = new Hello(
                base.cluster(),
                SampleMessages.peers(listed),
                base.peer(),
                base.opening(),
                base.formation(),
                base.payloadBytesMax(),
                base.heartbeat(),
                base.followerTimeout());
        SortedMap<PeerId, PeerAddress> known = new TreeMap<>(addresses);
        known.keySet().retainAll(hello.voters());
        Transport transport = transport(id);
        transports.add(transport);
        TestPeer peer = new TestPeer(transport, hello, known, level);
        peers.add(peer);
        return peer;
    }

    private static void exchange(TestPeer one, TestPeer other) {
        one.send(other.hello().peer().value(), ordinary(1));
        assertEquals(ordinary(1), other.next(LinkEvent.Received.class).message());
        other.send(one.hello().peer().value(), ordinary(2));
        assertEquals(ordinary(2), one.next(LinkEvent.Received.class).message());
    }
}
