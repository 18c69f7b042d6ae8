package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.NodeStatus;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.ZabNode;
import io.zab.message.Message;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.LinkLoss;
import io.zab.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Whole nodes with a slow link. */
@Timeout(180)
@Tag("integration")
class PoorLinkTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @Test
    void bothEndsWarnOnceAndShowThePoorLinkWhileTheyStayHealthy() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger("io.zab");
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);
        try (RuntimeCluster cluster = RuntimeCluster.ready("named")) {
            int a = cluster.followers().get(0);
            int b = cluster.followers().get(1);
            // A delay that a link has from its start counts as distance, so it grows until the link has been timed.
            for (int millis = 200; !namesOnly(cluster.node(a), b) || !namesOnly(cluster.node(b), a); millis += 100) {
                cluster.network.delay(a, b, Duration.ofMillis(millis));
                long until = System.nanoTime() + Duration.ofSeconds(12).toNanos();
                cluster.await(
                        "the next step",
                        () -> (namesOnly(cluster.node(a), b) && namesOnly(cluster.node(b), a))
                                || System.nanoTime() - until > 0);
            }

            assertThat(cluster.node(a).status().peers())
                    .filteredOn(peer -> peer.id().value() == b)
                    .extracting(NodeStatus.Peer::error)
                    .singleElement()
                    .asString()
                    .contains("the link is poor", "MTU");
            cluster.await("the warnings", () -> warnings(lines, a) == 1 && warnings(lines, b) == 1);
            cluster.await("health", () -> cluster.node(a).health().ready().ok());
            assertThat(cluster.node(a).health().live().ok()).isTrue();

            cluster.network.delay(Duration.ZERO);
            cluster.await("recovery", () -> cluster.node(a).admin().poorLinks().isEmpty());
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(level);
        }
    }

    private static boolean namesOnly(ZabNode node, int peer) {
        return List.copyOf(node.admin().poorLinks()).equals(List.of(PeerId.of(peer)));
    }

    private static long warnings(ListAppender<ILoggingEvent> lines, int peer) {
        return lines.list.stream()
                .filter(line -> line.getFormattedMessage().contains("the link to peer " + peer + " is poor"))
                .count();
    }

    @Test
    void timedPingsCrossOnlyLinksWhoseEndpointsBothCarryThem() throws Exception {
        List<Message> atOld = new CopyOnWriteArrayList<>();
        List<Message> atNew = new CopyOnWriteArrayList<>();
        try (RuntimeCluster cluster = new RuntimeCluster("mixed", 3)) {
            cluster.start(1, node -> node.transport(new Tapped(cluster.network.transport(1), false, atOld::add)));
            cluster.start(2, node -> node.transport(new Tapped(cluster.network.transport(2), true, atNew::add)));
            cluster.start(3);
            cluster.awaitAllReady();
            cluster.node(1).propose(bytes("a"), WAIT).get();

            cluster.await(
                    "timed pings between the others",
                    () -> atNew.stream()
                                    .filter(Message.TimedPing.class::isInstance)
                                    .count()
                            >= 20);

            assertThat(atOld).hasAtLeastOneElementOfType(Message.LinkPing.class);
            assertThat(atOld).doesNotHaveAnyElementsOfTypes(Message.TimedPing.class);
        }
    }

    @Test
    void transportThatWrapsOnlyTheListenerGetsNoTimedPing() throws Exception {
        List<Message> received = new CopyOnWriteArrayList<>();
        try (RuntimeCluster cluster = new RuntimeCluster("listener", 3)) {
            Transport inner = cluster.network.transport(1);
            cluster.start(
                    1,
                    node -> node.transport(new Transport() {
                        @Override
                        public Endpoint open(
                                Supplier<Hello> hello,
                                SortedMap<PeerId, PeerAddress> addresses,
                                LinkListener listener) {
                            return inner.open(hello, addresses, new TappedListener(listener, false, received::add));
                        }

                        @Override
                        public void close() {
                            inner.close();
                        }
                    }));
            cluster.start(2);
            cluster.start(3);
            cluster.awaitAllReady();

            cluster.await(
                    "pings",
                    () -> received.stream().filter(PoorLinkTest::isPing).count() >= 40);

            assertThat(received).doesNotHaveAnyElementsOfTypes(Message.TimedPing.class);
        }
    }

    private static boolean isPing(Message message) {
        return message instanceof Message.LinkPing || message instanceof Message.TimedPing;
    }

    /** Reports each message that a node sends or receives. It passes notes on, but no timed pings. */
    private record Tapped(Transport inner, boolean timed, Consumer<Message> tap) implements Transport {
        @Override
        public Endpoint open(Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener) {
            Endpoint endpoint = inner.open(hello, addresses, new TappedListener(listener, true, tap));
            return new ForwardingEndpoint(() -> endpoint) {
                @Override
                public void send(PeerId to, long link, Message message) {
                    tap.accept(message);
                    endpoint.send(to, link, message);
                }

                @Override
                public boolean sendNote(PeerId to, long link, byte[] note) {
                    return endpoint.sendNote(to, link, note);
                }

                @Override
                public boolean carriesTimedPings() {
                    return timed || super.carriesTimedPings();
                }
            };
        }

        @Override
        public void close() {
            inner.close();
        }
    }

    private record TappedListener(LinkListener inner, boolean timed, Consumer<Message> tap) implements LinkListener {
        @Override
        public boolean acceptsTimedPings() {
            return timed || LinkListener.super.acceptsTimedPings();
        }

        @Override
        public void linkUp(long link, Hello hello) {
            inner.linkUp(link, hello);
        }

        @Override
        public void message(PeerId from, long link, Message message) {
            tap.accept(message);
            inner.message(from, link, message);
        }

        @Override
        public void note(PeerId from, long link, byte[] note) {
            inner.note(from, link, note);
        }

        @Override
        public void heard(PeerId from, long link) {
            inner.heard(from, link);
        }

        @Override
        public void linkDown(PeerId peer, long link, LinkLoss loss, String detail) {
            inner.linkDown(peer, link, loss, detail);
        }

        @Override
        public void unreachable(PeerId peer, String reason) {
            inner.unreachable(peer, reason);
        }
    }
}
