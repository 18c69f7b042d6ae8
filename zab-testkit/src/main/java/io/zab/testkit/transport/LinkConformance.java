package io.zab.testkit.transport;

import static io.zab.testkit.transport.SampleMessages.ordinary;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.zab.message.FormationId;
import io.zab.transport.Hello;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Conformance tests for establishing and refusing links. */
abstract class LinkConformance extends TransportFixture {
    // ---- Establishing links

    @Test
    void linksEachPairAndExchangesHellos() {
        TestPeer one = open(1);
        TestPeer two = open(2);
        TestPeer three = open(3);

        for (TestPeer peer : List.of(one, two, three)) {
            for (TestPeer other : List.of(one, two, three)) {
                if (peer != other) {
                    peer.link(other.hello().peer().value());
                }
            }
            Map<Integer, Hello> seen = new HashMap<>();
            peer.all(LinkEvent.Up.class).forEach(up -> seen.put(up.peer(), up.hello()));
            seen.forEach((id, hello) -> assertEquals(peers.get(id - 1).hello(), hello));
        }
    }

    @Test
    void keepsOneLinkWhenBothSidesConnectAtOnce() {
        for (int round = 0; round < 20; round++) {
            TestPeer one = open(1);
            TestPeer two = open(2);
            one.link(2);
            two.link(1);

            // If a second handshake replaced the link, one of these messages would be lost.
            one.send(2, ordinary(1));
            assertEquals(ordinary(1), two.next(LinkEvent.Received.class).message());
            two.send(1, ordinary(2));
            assertEquals(ordinary(2), one.next(LinkEvent.Received.class).message());
            assertEquals(1, one.all(LinkEvent.Up.class).size());
            assertEquals(1, two.all(LinkEvent.Up.class).size());
            closeAll();
        }
    }

    @Test
    void reportsAnUnreachablePeerAndLinksOnceItStarts() {
        TestPeer one = open(1);

        assertTrue(String.valueOf(one.next(LinkEvent.Unreachable.class, event -> event.peer() == 2)
                        .why())
                .contains("2"));

        open(2).link(1);
        one.link(2);
    }

    // ---- Refusals

    @Test
    void refusesAPeerOfAnotherClusterUntilItsHelloMatches() {
        Hello foreign = hello(2, "other", null);
        TestPeer one = open(1);
        TestPeer two = open(2, foreign);

        // A port that several clusters share cannot know which of them was meant, so it names only the caller's.
        Pattern refusal = Pattern.compile("other|no node of cluster");
        String reason = String.valueOf(one.next(
                        LinkEvent.Unreachable.class,
                        event -> event.peer() == 2
                                && refusal.matcher(String.valueOf(event.why())).find())
                .why());
        assertTrue(reason.contains("test"), reason);
        assertFalse(one.linked(2));
        assertFalse(two.linked(1));

        two.hello(hello(2, "test", null));

        one.link(2);
        two.link(1);
    }

    @Test
    void refusesAPeerWithTheSameClusterNameButAnotherIdentity() {
        TestPeer one = open(1, hello(1, "test", new FormationId(UUID.randomUUID())));
        TestPeer two = open(2, hello(2, "test", new FormationId(UUID.randomUUID())));

        two.next(
                LinkEvent.Unreachable.class,
                event -> String.valueOf(event.why()).contains("cluster id"));
        one.next(
                LinkEvent.Unreachable.class,
                event -> String.valueOf(event.why()).contains("cluster id"));
        assertFalse(one.linked(2));
    }

    @Test
    void aSecondProcessIsRefusedWhileTheFirstOneAnswers() {
        // The first process must respond within this timeout, so make it longer than any pause on a busy machine.
        Duration followerTimeout = Duration.ofSeconds(20);
        TestPeer one = open(1, hello(1, "test", null, followerTimeout));
        TestPeer two = open(2, hello(2, "test", null, followerTimeout));
        long link = two.link(1);
        one.link(2);

        TestPeer second = openElsewhere(1);

        two.next(
                LinkEvent.Unreachable.class,
                event -> event.peer() == 1 && String.valueOf(event.why()).contains("second"));
        second.next(
                LinkEvent.Unreachable.class,
                event -> event.peer() == 2 && String.valueOf(event.why()).contains("second"));
        assertFalse(second.linked(2));
        assertEquals(link, two.link(1));
        one.send(2, ordinary(1));
        assertEquals(ordinary(1), two.next(LinkEvent.Received.class).message());
    }

    @Test
    void aNewProcessIsLinkedOnceTheOldOneIsGone() {
        TestPeer one = open(1);
        TestPeer two = open(2);
        one.link(2);
        long old = two.link(1);

        one.close();
        assertEquals(old, two.next(LinkEvent.Down.class).link());
        TestPeer again = open(1);

        again.link(2);
        assertNotEquals(old, two.link(1));
        assertEquals(
                again.hello().opening().boot(),
                two.next(LinkEvent.Up.class).hello().opening().boot());
    }
}
