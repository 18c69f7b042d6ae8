package io.zab.testkit.transport;

import static io.zab.testkit.transport.SampleMessages.numberOf;
import static io.zab.testkit.transport.SampleMessages.ordinary;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.zab.PeerId;
import io.zab.transport.LinkLoss;
import io.zab.transport.Transport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A JUnit suite that checks the contracts of {@link Transport}, {@link io.zab.transport.Endpoint} and
 * {@link io.zab.transport.LinkListener}. Extend it and implement {@link #transport}.
 *
 * <p>This class tests link failures and shutdown; its superclasses test handshakes and message delivery.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
public abstract class TransportConformance extends MessageConformance {
    /**
     * Creates the transport for one peer. The suite closes it.
     *
     * @param id the peer's id
     * @return a transport that can reach all others created in the same test
     */
    @Override
    protected abstract Transport transport(int id);

    // ---- Link failures

    @Test
    void reportsABrokenLinkOnceOnEachSideAndIgnoresItsNumberAfterwards() {
        TestPeer one = open(1);
        TestPeer two = open(2);
        long old = one.link(2);
        two.link(1);

        one.endpoint().disconnect(PeerId.of(2), old, "the test wants it");

        LinkEvent.Down here = one.next(LinkEvent.Down.class);
        LinkEvent.Down there = two.next(LinkEvent.Down.class);
        assertEquals(LinkLoss.BROKEN_HERE, here.loss());
        assertEquals(LinkLoss.RESET, there.loss());
        assertTrue(here.detail().contains("the test wants it"), here.detail());
        assertTrue(there.detail().contains("the test wants it"), there.detail());

        long link = one.link(2);
        two.link(1);
        assertNotEquals(old, link);
        one.endpoint().send(PeerId.of(2), old, ordinary(1));
        one.endpoint().disconnect(PeerId.of(2), old, "of no effect");
        one.send(2, ordinary(2));
        assertEquals(ordinary(2), two.next(LinkEvent.Received.class).message());
        assertEquals(1, one.all(LinkEvent.Down.class).size());
        assertEquals(1, two.all(LinkEvent.Down.class).size());
    }

    @Test
    void reconnectsRepeatedlyWithoutMixingMessagesOfDifferentLinks() {
        TestPeer one = open(1);
        TestPeer two = open(2);
        Map<Long, List<Long>> received = new HashMap<>();
        for (int round = 0; round < 8; round++) {
            TestPeer breaking = round % 2 == 0 ? one : two;
            int other = round % 2 == 0 ? 2 : 1;
            long link = one.link(2);
            two.link(1);
            for (int i = 0; i < 200; i++) {
                one.endpoint().send(PeerId.of(2), link, ordinary(round * 1000L + i));
            }
            breaking.endpoint().disconnect(PeerId.of(other), breaking.link(other), "round " + round);
            one.next(LinkEvent.Down.class);
            two.next(LinkEvent.Down.class);
        }
        two.all(LinkEvent.Received.class)
                .forEach(event -> received.computeIfAbsent(event.link(), _ -> new ArrayList<>())
                        .add(numberOf(event.message())));
        // The messages received on each link are a prefix of those sent in one round.
        received.values().forEach(numbers -> {
            for (int i = 0; i < numbers.size(); i++) {
                assertEquals(i, numbers.get(i) % 1000, numbers + "");
                assertEquals(numbers.getFirst() / 1000, numbers.get(i) / 1000, numbers + "");
            }
        });
    }

    // ---- Shutdown

    @Test
    void closeNotifiesBothSidesAndEndsAllListenerCalls() {
        TestPeer one = open(1);
        TestPeer two = open(2);
        long link = one.link(2);
        two.link(1);

        one.close();

        assertEquals(List.of(LinkLoss.CLOSING), losses(one));
        assertEquals(LinkLoss.RESET, two.next(LinkEvent.Down.class).loss());
        int events = one.all(LinkEvent.class).size();
        one.endpoint().send(PeerId.of(2), link, ordinary(1));
        one.endpoint().disconnect(PeerId.of(2), link, "too late");
        one.endpoint().close();
        assertEquals(events, one.all(LinkEvent.class).size());
    }

    @Test
    void anEndpointMayBeClosedByItsOwnListener() {
        closedByListener = true;
        TestPeer one = open(1);
        TestPeer two = open(2);
        one.link(2);
        two.link(1);
        two.onEvent(event -> {
            if (event instanceof LinkEvent.Received) {
                two.endpoint().close();
            }
        });

        one.send(2, ordinary(1));

        assertEquals(LinkLoss.RESET, one.next(LinkEvent.Down.class).loss());
        assertEquals(LinkLoss.CLOSING, two.next(LinkEvent.Down.class).loss());
    }

    /** A listener that hangs is a bug, but close() must still return. */
    @Test
    void closeReturnsEvenIfAListenerHangs() throws InterruptedException {
        closedByListener = true; // The blocked thread exits only after it is released.
        CountDownLatch hanging = new CountDownLatch(1);
        CountDownLatch go = new CountDownLatch(1);
        TestPeer one = open(1);
        TestPeer two = open(2);
        one.link(2);
        two.link(1);
        two.onEvent(event -> {
            if (event instanceof LinkEvent.Received) {
                hanging.countDown();
                awaitUninterruptibly(go);
            }
        });
        one.send(2, ordinary(1));
        hanging.await();

        try {
            two.endpoint().close();
            two.endpoint().close();
        } finally {
            go.countDown();
        }
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        while (true) {
            try {
                latch.await();
                return;
            } catch (InterruptedException _) {
                // Only the test may end this wait.
            }
        }
    }

    @Test
    void closingTheTransportClosesItsEndpointsAndItCanBeOpenedAgain() {
        Transport transport = transport(1);
        transports.add(transport);
        TestPeer one = new TestPeer(transport, hello(1, "test", null), addresses);
        TestPeer two = open(2);
        one.link(2);
        two.link(1);

        transport.close();
        transport.close();

        assertEquals(List.of(LinkLoss.CLOSING), losses(one));
        two.next(LinkEvent.Down.class);
        // Peers may share one transport, in which case peer 2 was closed as well.
        two.close();
        open(2);
        TestPeer again = new TestPeer(transport, hello(1, "test", null), addresses);
        peers.add(again);
        again.link(2);
    }
}
