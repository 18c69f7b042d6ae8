package io.zab.transport.netty;

import static io.zab.transport.netty.DynamicPeers.plaintext;
import static io.zab.transport.netty.TlsPeers.exchange;
import static io.zab.transport.netty.TlsPeers.reported;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.StartException;
import io.zab.message.FormationId;
import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.SampleMessages;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.Hello;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.keys.TlsFailures;
import io.zab.transport.netty.wire.Wire;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests endpoints of several clusters on the port of peer 1. That peer has a wrong address for peer 2, so every link
 * comes in through the shared port. A random endpoint receives each connection, so the tests make many.
 */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
@Tag("integration")
class SharedPortTest {
    private static final TestAuthority OLD = new TestAuthority("old");
    private static final TestAuthority NEW = new TestAuthority("new");
    private static final int GROUPS = 8;

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    @TempDir
    Path directory;

    private final List<NettyTransport> transports = new ArrayList<>();

    @AfterEach
    void closeTransports() {
        transports.forEach(NettyTransport::close);
    }

    private NettyTransport build(NettyTransport.Builder builder) {
        NettyTransport transport = builder.threads(3).build();
        transports.add(transport);
        return transport;
    }

    private NettyTransport shared(NettyTransport.Builder builder) {
        return build(builder.sharePort());
    }

    private Tls anyName(TestKey key, String folder, TestAuthority... trusted) {
        return key.writePem(directory.resolve(folder), trusted).withIdentity((_, _) -> true);
    }

    private NettyTransport.Builder secured(int id) {
        return TlsPeers.builder(anyName(OLD.peer(id), "keys" + id, OLD)).reloadMillis(600_000);
    }

    private static Hello hello(int id, String cluster, int clusterId) {
        Hello base = TlsPeers.helloOf(id);
        return new Hello(
                cluster,
                base.voters(),
                base.peer(),
                base.opening(),
                new FormationId(Samples.uuid(clusterId)),
                base.payloadBytesMax(),
                base.heartbeat(),
                base.followerTimeout());
    }

    private TestPeer open(NettyTransport transport, Hello hello, int level) {
        var addresses = new TreeMap<>(peers.addresses);
        if (hello.peer().value() == 1) {
            addresses.put(PeerId.of(2), DynamicPeers.at(2, peers.address(3)));
        }
        return new TestPeer(transport, hello, addresses, level);
    }

    private TestPeer open(NettyTransport transport, int id, String cluster) {
        return open(transport, hello(id, cluster, 1), 2);
    }

    /** Opens the clusters c0, c1 and so on. */
    private List<TestPeer> openGroups(NettyTransport transport, int id) {
        return IntStream.range(0, GROUPS)
                .mapToObj(i -> open(transport, id, "c" + i))
                .toList();
    }

    /** Returns the highest version and the refusal with which the port answers the holder of a key. */
    private List<Object> refusalOf(TestKey key, String cluster) throws IOException {
        try (RawPeer caller = new RawPeer(peers.connect(1, key.context(OLD)))) {
            caller.hello(hello(2, cluster, 1), 1);
            return List.of(caller.readPreface(), caller.read().getRefusal());
        }
    }

    // ---- Routing

    @ParameterizedTest
    @CsvSource({"false,true", "false,false", "true,true", "true,false"})
    void eachCallerReachesOnlyItsClusterAtThatClustersLevel(boolean tls, boolean epoll) {
        NettyTransport one = shared((tls ? secured(1) : plaintext()).epoll(epoll));
        List<TestPeer> listening = IntStream.range(0, GROUPS)
                .parallel()
                .mapToObj(i -> open(one, hello(1, "c" + i, 1), 1 + i % 2))
                .toList();
        List<TestPeer> callers = openGroups(shared((tls ? secured(2) : plaintext()).epoll(epoll)), 2);

        for (int i = 0; i < GROUPS; i++) {
            callers.get(i).send(1, SampleMessages.ordinary(i));
            listening.get(i).send(2, SampleMessages.ordinary(i));
        }

        for (int i = 0; i < GROUPS; i++) {
            assertThat(listening.get(i).level(2)).isEqualTo(1 + i % 2);
            for (TestPeer end : List.of(callers.get(i), listening.get(i))) {
                assertThat(end.atLeast(1, LinkEvent.Received.class))
                        .extracting(LinkEvent.Received::message)
                        .containsExactly(SampleMessages.ordinary(i));
                end.check();
            }
        }
        assertThat(peers.logged("WARN")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void passingAConnectionOnWithinOneLoopDoesNotDisturbABusyLink(boolean epoll) throws IOException {
        NettyTransport one = plaintext().epoll(epoll).sharePort().threads(1).build();
        transports.add(one);
        TestPeer busy = open(one, hello(1, "busy", 1), 1);
        List<TestPeer> listening = openGroups(one, 1);
        byte[] message = Wiring.bytes(List.of(SampleMessages.ordinary(1)));

        try (RawPeer sender = new RawPeer(peers.address(1)).link(hello(2, "busy", 1), 1)) {
            busy.link(2);
            // Each message causes the next, so this socket is readable whenever the loop runs a task.
            busy.onEvent(event -> {
                if (event instanceof LinkEvent.Received) {
                    assertThatNoException().isThrownBy(() -> sender.send(message));
                }
            });
            sender.send(message);
            for (int i = 0; i < GROUPS; i++) {
                try (RawPeer caller = new RawPeer(peers.address(1)).hello(hello(2, "c" + i, 1), 1)) {
                    caller.readPreface();
                    caller.read();
                    busy.atLeast(busy.all(LinkEvent.Received.class).size() + 2, LinkEvent.Received.class);
                    caller.ready();
                    listening.get(i).link(2);
                }
            }
            busy.close();
        }

        busy.check();
        assertThat(peers.logged("Selector")).isEmpty();
    }

    @Test
    void aPortThatAllowsPlaintextPassesPlaintextConnectionsOn() {
        List<TestPeer> listening = openGroups(shared(secured(1).allowPlaintext(true)), 1);
        List<TestPeer> callers = openGroups(shared(plaintext()), 2);

        IntStream.range(0, GROUPS).forEach(i -> exchange(callers.get(i), listening.get(i)));
    }

    @Test
    void aCallerOfAClusterThatIsNotOpenRetriesQuietlyAndDisturbsNoOther() {
        NettyTransport one = shared(plaintext());
        TestPeer other = open(one, 1, "other");
        TestPeer caller = open(build(plaintext()), 2, "late");

        reported(caller, 1, "no node of cluster \"late\" is open on this port");

        exchange(caller, open(one, 1, "late"));
        assertThat(other.all(LinkEvent.class))
                .allMatch(event ->
                        event instanceof LinkEvent.Unreachable it && it.why().contains("connection refused"));
        assertThat(peers.logged("WARN")).isEmpty();
    }

    @Test
    void aCallerPausesLongerForAClusterThatIsNotOpenButWithinTheReconnectTime() {
        NettyTransport one = shared(plaintext());
        open(one, 1, "other");
        long began = System.nanoTime();
        TestPeer caller = open(build(plaintext()), 2, "late");

        reported(caller, 1, "no node of cluster");
        reported(caller, 1, "no node of cluster");

        assertThat((System.nanoTime() - began) / 1_000_000).isGreaterThan(Backoff.MAX_MILLIS * 2);
        assertThat(one.reconnectTime()
                        .minus(NettyTransport.plaintext().reconnectTime())
                        .toMillis())
                .isEqualTo(Backoff.NOT_OPEN_MILLIS - Backoff.MAX_MILLIS);
    }

    @Test
    void aMistypedNameReachesTheIdentityCheckUnchangedAndRevealsNoOpenCluster() {
        List<String> checked = new CopyOnWriteArrayList<>();
        open(
                shared(secured(1).callerFilter((_, hello, _) -> {
                    checked.add(hello.cluster());
                    return null;
                })),
                1,
                "orders");

        assertThat(reported(open(build(secured(2)), 2, "oders"), 1, "no node of cluster \"oders"))
                .contains("correct the address or cluster(...)")
                .doesNotContain("orders");
        assertThat(checked).containsOnly("oders");
    }

    // ---- Opening and closing

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void thePortOutlivesItsFirstNodeAndIsFreeAfterItsLast(boolean epoll) throws IOException {
        NettyTransport one = shared(plaintext().epoll(epoll));
        open(one, 3, "elsewhere"); // It keeps the event loops running.
        for (int round = 0; round < 10; round++) {
            TestPeer first = open(one, 1, "first");
            TestPeer second = open(one, 1, "second");
            first.close();
            try (var _ = new RawPeer(peers.address(1)).link(hello(2, "second", 1), 1)) {
                second.link(2);
                second.close();
            }

            try (ServerSocket successor =
                    new ServerSocket(peers.address(1).port(), 1, InetAddress.getLoopbackAddress())) {
                assertThat(successor.isBound()).isTrue();
            }
        }
    }

    @Test
    void closingANodeKeepsTheLinksThatItReceivedAndFreesItsHeap() {
        NettyTransport one = shared(secured(1));
        NettyTransport two = shared(secured(2));
        var first = new WeakReference<>(open(one, 1, "first"));
        List<List<TestPeer>> pairs = new ArrayList<>();
        for (int i = 0; i < 2 * GROUPS; i++) {
            pairs.add(List.of(open(one, 1, "c" + i), open(two, 2, "c" + i)));
            pairs.get(i).get(0).link(2);
        }

        first.get().close();

        TlsPeers.await("the closed node to be collected", () -> {
            System.gc();
            return first.get() == null;
        });
        for (List<TestPeer> pair : pairs) {
            exchange(pair.get(0), pair.get(1));
            assertThat(pair.get(0).all(LinkEvent.Down.class)).isEmpty();
        }
    }

    @Test
    void nodesOpenAndCloseConcurrentlyWhileTheirPeersCall() {
        NettyTransport one = shared(secured(1));
        openGroups(shared(secured(2)), 2);

        List<TestPeer> closed = new CopyOnWriteArrayList<>();
        IntStream.range(0, GROUPS).parallel().forEach(i -> {
            for (int round = 0; round < 4; round++) {
                try (TestPeer node = open(one, 1, "c" + i)) {
                    closed.add(node);
                    if (round == i % 4) {
                        node.link(2);
                    }
                }
            }
        });

        closed.forEach(TestPeer::check);
    }

    @Test
    void aSecondNodeOfOneClusterFindsTheSharedPortInUse() {
        NettyTransport one = shared(plaintext().bindMillis(5_000));
        TestPeer first = open(one, 1, "same");

        assertThatThrownBy(() -> open(one, 1, "same"))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("is in use", "sharePort()", "cluster(...)");
        exchange(open(build(plaintext()), 2, "same"), first);
    }

    @ParameterizedTest
    @CsvSource({"false, true", "false, false", "true, false"})
    void aPortThatAnotherNodeOfThisProcessHoldsIsBlamedOnTheSettings(boolean sharePort, boolean sameTransport) {
        NettyTransport.Builder builder = plaintext().bindMillis(5_000);
        NettyTransport first = sharePort ? shared(builder) : build(builder);
        NettyTransport second = sameTransport ? first : build(builder);
        open(first, 1, "first");

        assertThatThrownBy(() -> open(second, 1, "second"))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("is in use", "sharePort()", "cluster(...)")
                .hasMessageNotContaining("Stop the process");
        assertThat(peers.logged("WARN").get(0)).contains("cannot listen yet", "sharePort()", "cluster(...)");
    }

    @Test
    void aPortThatNoNodeHoldsIsBlamedOnAnotherProcess() throws IOException {
        NettyTransport one = shared(plaintext().bindMillis(5_000));
        open(one, 1, "closed").close();
        open(one, 3, "elsewhere");

        try (ServerSocket other = new ServerSocket(peers.address(1).port(), 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> open(one, 1, "first"))
                    .hasMessageContainingAll("port " + other.getLocalPort() + " is in use", "Stop the process")
                    .hasMessageNotContaining("sharePort()");
        }
    }

    /** A restarted process has one node at first, and all groups of its peers call that one. */
    @Test
    void theFirstNodeOfAPortHasASlotForTheCallOfEachGroup() throws IOException {
        open(shared(secured(1)), hello(1, "c0", 1), 1);
        List<RawPeer> waiting = new ArrayList<>();
        try {
            for (int i = 0; i < 128; i++) {
                waiting.add(new RawPeer(peers.address(1)));
            }
            refusalOf(OLD.peer(2), "c1");

            assertThat(peers.logged("too many handshakes")).isEmpty();
        } finally {
            for (RawPeer caller : waiting) {
                caller.close();
            }
        }
    }

    // ---- Checks of the caller

    @Test
    void aClusterWithTheSameNameButAnotherIdIsRefused() {
        List<TestPeer> listening = openGroups(shared(plaintext()), 1);
        NettyTransport two = shared(plaintext());

        for (int i = 0; i < GROUPS; i++) {
            reported(open(two, hello(2, "c" + i, 99), 2), 1, "two clusters were formed");
            reported(listening.get(i), 2, "two clusters were formed");
        }
    }

    @Test
    void aSecondProcessWithOneIdIsRefused() throws IOException {
        List<TestPeer> listening = openGroups(shared(plaintext()), 1);
        List<TestPeer> callers = openGroups(shared(plaintext()), 2);

        for (int i = 0; i < GROUPS; i++) {
            long link = listening.get(i).link(2);
            try (RawPeer second = new RawPeer(peers.address(1)).hello(hello(2, "c" + i, 1), 1)) {
                second.readPreface();
                assertThat(second.read().getRefusal().getKind()).isEqualTo(Wire.Refusal.Kind.SECOND_PROCESS);
            }
            exchange(callers.get(i), listening.get(i));
            assertThat(listening.get(i).link(2)).isEqualTo(link);
        }
    }

    @ParameterizedTest
    @CsvSource({"2,2", "3,4"})
    void aCallerWithoutACommonVersionIsRefused(int min, int max) throws IOException {
        NettyTransport one = shared(plaintext());
        openGroups(one, 1);
        open(one, hello(1, "old", 1), 1);

        try (RawPeer caller = new RawPeer(peers.address(1)).preface(min, max)) {
            if (min <= HelloCodec.VERSION_MAX) {
                caller.send(HelloCodec.encode(hello(2, "old", 1), 1));
            }
            caller.readPreface();
            assertThat(caller.read().getRefusal().getKind()).isEqualTo(Wire.Refusal.Kind.VERSION);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUnexpectedFrameBehindTheHelloClosesTheConnection(boolean wellFormed) throws IOException {
        List<TestPeer> listening = openGroups(shared(plaintext().handshakeMillis(600_000)), 1);
        byte[] hello = Wiring.bytes(HelloCodec.encode(hello(2, "c0", 1), 1));
        byte[] behind = wellFormed ? hello : new byte[] {127, 0, 0, 0, 0, 0, 0, 0};

        for (int i = 0; i < GROUPS; i++) {
            try (RawPeer caller = new RawPeer(peers.address(1)).preface(1, 2)) {
                caller.send(ByteBuffer.allocate(hello.length + behind.length)
                        .put(hello)
                        .put(behind)
                        .array());
                caller.bytesUntilClosed();
            }
        }

        assertThat(listening.get(0).all(LinkEvent.Up.class)).isEmpty();
    }

    @Test
    void aCertificateGetsNothingFromAClusterThatItDoesNotName() throws IOException {
        TestKey own = OLD.requestFor(1).uris("zab://mine/1", "zab://secret/1").issue();
        TestKey caller =
                OLD.requestFor(2).uris("zab://mine/2", "zab://secret-2/2").issue();
        NettyTransport one = shared(TlsPeers.builder(own.writePem(directory.resolve("1"), OLD)));
        TestPeer mine = open(one, 1, "mine");
        TestPeer secret = open(one, hello(1, "secret", 1), 1);

        exchange(open(build(TlsPeers.builder(caller.writePem(directory.resolve("2"), OLD))), 2, "mine"), mine);
        for (int i = 0; i < GROUPS; i++) {
            assertThat(refusalOf(caller, "secret"))
                    .contains(HelloCodec.refusal(Wire.Refusal.Kind.MISMATCH, TlsFailures.IDENTITY_REFUSAL)
                            .getRefusal())
                    .as("an open cluster answers like one that is not open")
                    .isEqualTo(refusalOf(caller, "absent"));
        }
        assertThat(refusalOf(caller, "secret-2").toString()).contains("no node of cluster");
        assertThat(secret.all(LinkEvent.Up.class)).isEmpty();
    }

    @Test
    void theCallerFilterSeesTheClusterThatTheCallerNames() {
        List<TestPeer> listening = openGroups(
                shared(secured(1).callerFilter((_, hello, _) -> hello.cluster().equals("c0") ? null : "not this one")),
                1);
        List<TestPeer> callers = openGroups(shared(secured(2)), 2);

        exchange(callers.get(0), listening.get(0));
        for (int i = 1; i < GROUPS; i++) {
            reported(callers.get(i), 1, TlsFailures.IDENTITY_REFUSAL);
            reported(listening.get(i), 0, "not this one");
            assertThat(listening.get(i).all(LinkEvent.Up.class)).isEmpty();
        }
    }

    @Test
    void removingAnAuthorityBreaksTheLinksThatWerePassedOn() {
        TestKey own = NEW.peer(1);
        List<TestPeer> listening = openGroups(shared(TlsPeers.builder(anyName(own, "1", OLD, NEW))), 1);
        openGroups(shared(TlsPeers.builder(anyName(OLD.peer(2), "2", OLD, NEW))), 2);
        listening.forEach(node -> node.link(2));

        anyName(own, "1", NEW);

        listening.forEach(
                node -> assertThat(node.next(LinkEvent.Down.class).detail()).contains("no longer trusted"));
    }

    @Test
    void aNodeDoesNotAcceptACertificateThatOnlyTheOlderKeysOfTheReceiverTrust() {
        TestKey own = NEW.peer(1);
        NettyTransport one =
                shared(TlsPeers.builder(anyName(own, "1", OLD, NEW)).reloadMillis(600_000));
        openGroups(one, 1);
        anyName(own, "1", NEW);
        TestPeer strict = open(one, 1, "strict");

        open(build(TlsPeers.builder(anyName(OLD.peer(2), "2", OLD, NEW))), 2, "strict");

        reported(strict, 0, "is no longer trusted");
        assertThat(strict.all(LinkEvent.Up.class)).isEmpty();
    }

    @Test
    void aNodeDoesNotAcceptACertificateThatOnlyAnOlderSuppliedContextTrusts() {
        TestKey own = NEW.peer(1);
        AtomicReference<SSLContext> context = new AtomicReference<>(own.context(OLD, NEW));
        Tls supplied = Tls.context(context::get).withIdentity((_, _) -> true);
        NettyTransport one = shared(TlsPeers.builder(supplied).reloadMillis(600_000));
        openGroups(one, 1);
        context.set(own.context(NEW));
        TestPeer strict = open(one, 1, "strict");

        open(build(TlsPeers.builder(anyName(OLD.peer(2), "2", OLD, NEW))), 2, "strict");

        reported(strict, 0, "an earlier SSLContext");
        assertThat(strict.all(LinkEvent.Up.class)).isEmpty();
    }
}
