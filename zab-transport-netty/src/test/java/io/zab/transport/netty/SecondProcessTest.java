package io.zab.transport.netty;

import static io.zab.transport.netty.HandshakeTest.hello;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.message.ClusterClaim;
import io.zab.testkit.transport.FreePorts;
import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.Hello;
import io.zab.transport.LinkLoss;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a second connection that claims to be peer 1 while peer 2 is already linked to peer 1. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
@Tag("long")
class SecondProcessTest {
    private final SortedMap<PeerId, PeerAddress> addresses = FreePorts.addresses(3);
    private final NettyTransport transport =
            NettyTransport.builder().handshakeMillis(20_000).build();
    private final TestPeer two = new TestPeer(transport, hello(2), addresses);
    private final PeerAddress address = addresses.get(PeerId.of(2));

    @AfterEach
    void close() {
        two.close();
        transport.close();
    }

    /** Returns a hello of peer 2 with a follower timeout longer than any pause of a busy machine. */
    private static Hello longTimeoutHello() {
        return hello(2, Duration.ofMillis(5), Duration.ofSeconds(20));
    }

    @Test
    void aProcessThatNoLongerAnswersIsReplacedByANewOne() throws Exception {
        Hello first = hello(1);
        Hello second = hello(1);
        try (RawPeer old = new RawPeer(address);
                RawPeer next = new RawPeer(address)) {
            old.link(first, 1);
            long oldLink = two.link(1);

            next.hello(second, 1);
            // The old process is pinged and does not respond.
            assertThat(old.read().hasPing()).isTrue();
            next.readPreface();
            assertThat(next.read().hasHello()).isTrue();
            next.ready();

            LinkEvent.Down down = two.next(LinkEvent.Down.class);
            assertThat(down.link()).isEqualTo(oldLink);
            assertThat(down.loss()).isEqualTo(LinkLoss.REPLACED);
            assertThat(two.next(
                            LinkEvent.Up.class,
                            up -> up.hello()
                                    .opening()
                                    .boot()
                                    .equals(second.opening().boot())))
                    .isNotNull();
        }
    }

    @Test
    void aProcessThatAnswersAfterAPauseOfSomeHeartbeatsKeepsItsLink() throws Exception {
        two.hello(longTimeoutHello());
        try (RawPeer old = new RawPeer(address);
                RawPeer next = new RawPeer(address)) {
            old.link(hello(1), 1);
            two.link(1);

            next.hello(hello(1), 1);
            assertThat(old.read().hasPing()).isTrue();
            long asked = System.nanoTime();
            while (System.nanoTime() - asked
                    < 5 * longTimeoutHello().heartbeat().toNanos()) {
                Thread.onSpinWait();
            }
            old.send(Wire.Frame.newBuilder()
                    .setPong(Wire.Pong.getDefaultInstance())
                    .build());

            next.readPreface();
            assertThat(next.read().getRefusal().getKind()).isEqualTo(Wire.Refusal.Kind.SECOND_PROCESS);
            assertThat(two.next(
                                    LinkEvent.Unreachable.class,
                                    event -> event.peer() == 1
                                            && !String.valueOf(event.why()).contains("connection refused"))
                            .why())
                    .contains("second one", "correct id(...)");
            assertThat(two.linked(1)).isTrue();
        }
    }

    @Test
    void closesANewConnectionWhileTooManyHandshakesArePending() throws Exception {
        two.hello(longTimeoutHello());
        List<RawPeer> waiting = new ArrayList<>();
        try (RawPeer old = new RawPeer(address)) {
            old.link(hello(1), 1);
            two.link(1);
            for (int i = 0; i < 64; i++) {
                RawPeer next = new RawPeer(address);
                next.hello(hello(1), 1);
                waiting.add(next);
                assertThat(old.read().hasPing()).isTrue();
            }
            try (RawPeer last = new RawPeer(address)) {
                assertThat(last.bytesUntilClosed()).isZero();
            }
            assertThat(two.next(LinkEvent.Unreachable.class, event -> event.peer() == 0)
                            .why())
                    .contains("64 others have not completed their handshake");
        } finally {
            for (RawPeer each : waiting) {
                each.close();
            }
        }
    }

    @Test
    void acceptsAWaitingProcessAsSoonAsTheOldLinkBreaks() throws Exception {
        two.hello(longTimeoutHello());
        Hello second = hello(1);
        try (RawPeer old = new RawPeer(address);
                RawPeer next = new RawPeer(address)) {
            old.link(hello(1), 1);
            two.link(1);

            next.hello(second, 1);
            assertThat(old.read().hasPing()).isTrue();
            old.reset();

            next.readPreface();
            assertThat(next.read().hasHello()).isTrue();
            next.ready();
            assertThat(two.next(LinkEvent.Down.class).loss()).isEqualTo(LinkLoss.RESET);
            two.next(
                    LinkEvent.Up.class,
                    up -> up.hello().opening().boot().equals(second.opening().boot()));
        }
    }

    @Test
    void anAbandonedHandshakeDoesNotBlockTheNextProcess() throws Exception {
        try (RawPeer old = new RawPeer(address);
                RawPeer impatient = new RawPeer(address);
                RawPeer next = new RawPeer(address)) {
            old.link(hello(1), 1);
            two.link(1);
            impatient.hello(hello(1), 1);
            assertThat(old.read().hasPing()).isTrue();
            impatient.reset();

            Hello last = hello(1);
            next.hello(last, 1).readPreface();
            assertThat(next.read().hasHello()).isTrue();
            next.ready();

            two.next(
                    LinkEvent.Up.class,
                    up -> up.hello().opening().boot().equals(last.opening().boot()));
        }
    }

    @Test
    void aLinkThatTheOtherSideHasLostIsReplacedAtOnce() throws Exception {
        Hello hello = hello(1);
        try (RawPeer lost = new RawPeer(address);
                RawPeer again = new RawPeer(address)) {
            lost.link(hello, 1);
            two.link(1);

            again.link(hello, 2);

            assertThat(two.next(LinkEvent.Down.class).detail()).contains("has lost the link");
            two.next(LinkEvent.Up.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aCallerThatWantedAnotherPeerKeepsItsLink(int dialled) throws Exception {
        two.hello(longTimeoutHello());
        Hello hello = hello(1);
        try (RawPeer linked = new RawPeer(address);
                RawPeer misdirected = new RawPeer(address)) {
            linked.link(hello, 1);
            two.link(1);

            Wire.Frame.Builder frame = HelloCodec.encode(hello, 2).toBuilder();
            frame.setHello(frame.getHello().toBuilder().setDialled(dialled));
            misdirected.preface(1, 2).send(frame.build()).readPreface();
            assertThat(misdirected.read().getHello().getPeer()).isEqualTo(2);
            misdirected
                    .send(HelloCodec.refusal(Wire.Refusal.Kind.MISMATCH, "expected peer 3"))
                    .bytesUntilClosed();

            assertThat(two.all(LinkEvent.Down.class)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "EMPTY, SERVING, true",
        "EMPTY, JOINED, true",
        "JOINED, SERVING, true",
        "EMPTY, EMPTY, false",
        "JOINED, JOINED, false",
        "SERVING, JOINED, false",
        "SERVING, SERVING, false"
    })
    void onlyAProcessOfHigherRankReplacesALiveOne(ProcessRank linked, ProcessRank caller, boolean replaces)
            throws Exception {
        two.hello(longTimeoutHello());
        try (RawPeer old = new RawPeer(address);
                RawPeer next = new RawPeer(address)) {
            old.link(hello(1), 1);
            long oldLink = two.link(1);

            next.preface(1, 2).send(HelloCodec.encode(hello(1), 1, "", claim(caller)));
            assertThat(old.read().hasPing()).isTrue();
            old.send(HelloCodec.pong(claim(linked)));
            next.readPreface();

            assertThat(next.read().hasHello()).isEqualTo(replaces);
            assertThat(two.all(LinkEvent.Down.class)).isEmpty();
            if (replaces) {
                next.ready();
                assertThat(two.next(LinkEvent.Down.class).loss()).isEqualTo(LinkLoss.REPLACED);
                assertThat(two.link(1)).isNotEqualTo(oldLink);
            }
        }
    }

    @Test
    void aWaitingProcessDoesNotReplaceAMemberThatReconnects() throws Exception {
        two.hello(longTimeoutHello());
        Hello member = hello(1);
        try (RawPeer old = new RawPeer(address);
                RawPeer again = new RawPeer(address);
                RawPeer second = new RawPeer(address)) {
            old.preface(1, 2).send(HelloCodec.encode(member, 1, "", claim(ProcessRank.SERVING)));
            old.readPreface();
            assertThat(old.read().hasHello()).isTrue();
            old.ready();
            two.link(1);
            again.hello(member, 2).readPreface();
            assertThat(again.read().hasHello()).isTrue();
            second.hello(hello(1), 1);
            assertThat(old.read().hasPing()).isTrue();

            again.ready();

            second.readPreface();
            assertThat(second.read().hasRefusal()).isTrue();
        }
    }

    @Test
    void anEmptyProcessDoesNotReplaceAMemberThatMissesOnePing() throws Exception {
        two.hello(longTimeoutHello());
        try (RawPeer old = new RawPeer(address);
                RawPeer next = new RawPeer(address)) {
            old.preface(1, 2).send(HelloCodec.encode(hello(1), 1, "", claim(ProcessRank.SERVING)));
            old.ready();
            two.link(1);

            next.hello(hello(1), 1).readPreface();

            assertThat(next.read().hasRefusal()).isTrue();
            assertThat(two.all(LinkEvent.Down.class)).isEmpty();
        }
    }

    private static ClusterClaim claim(ProcessRank rank) {
        return new ClusterClaim(rank == ProcessRank.SERVING, false, false, true, rank == ProcessRank.EMPTY ? 0 : 4);
    }

    @Test
    void aStaleHelloDoesNotReplaceTheLink() throws Exception {
        Hello hello = hello(1);
        try (RawPeer late = new RawPeer(address);
                RawPeer linked = new RawPeer(address)) {
            linked.link(hello, 5);
            long link = two.link(1);

            late.hello(hello, 4).readPreface();

            assertThat(late.read().getRefusal().getKind()).isEqualTo(Wire.Refusal.Kind.CROSSED);
            assertThat(two.link(1)).isEqualTo(link);
        }
    }
}
