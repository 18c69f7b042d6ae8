package io.zab.transport.netty;

import static io.zab.transport.netty.HandshakeTest.hello;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.ChannelException;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.internal.InternalThreadLocalMap;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.StartException;
import io.zab.concurrent.Waiting;
import io.zab.testkit.transport.FreePorts;
import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.Transport;
import io.zab.transport.netty.loop.NameLookup;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests address problems: unresolvable names, ports in use and addresses that are not local. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
class NettyTransportTest {
    private final SortedMap<PeerId, PeerAddress> addresses = FreePorts.addresses(3);

    @Test
    void reportsAPortInUseAndLeaksNoThreads() throws Exception {
        PeerAddress own = addresses.get(PeerId.of(2));
        try (ServerSocket taken = new ServerSocket()) {
            taken.bind(new InetSocketAddress(own.host(), own.port()));
            NettyTransport transport = NettyTransport.builder().bindMillis(300).build();

            assertThatThrownBy(() -> new TestPeer(transport, hello(2), addresses))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("port " + own.port() + " is in use")
                    .hasMessageContaining("peers(...)");
        }
        assertNoThreads();
    }

    /** On a starved machine, loading Netty's classes keeps the event loop busy for seconds. */
    @Test
    @Tag("long")
    void startWaitsForABusyEventLoop() {
        try (NettyTransport transport = NettyTransport.builder().threads(1).build()) {
            CompletableFuture<Boolean> busy = new CompletableFuture<>();
            transport
                    .loops()
                    .retain()
                    .execute(() ->
                            busy.completeOnTimeout(true, 3, TimeUnit.SECONDS).join());
            try (var _ = new TestPeer(transport, hello(2), addresses)) {
                assertThat(busy).isDone();
            } finally {
                transport.loops().release(System.nanoTime() + TimeUnit.SECONDS.toNanos(30));
            }
        }
    }

    @Test
    void suggestsBindHostForAnAddressThatIsNotLocal() {
        SortedMap<PeerId, PeerAddress> foreign = new TreeMap<>(addresses);
        foreign.put(PeerId.of(2), new PeerAddress(PeerId.of(2), "192.0.2.1", 7400));

        assertThatThrownBy(() -> new TestPeer(NettyTransport.plaintext(), hello(2), foreign))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("192.0.2.1")
                .hasMessageContaining("bindHost(\"0.0.0.0\")");
        assertNoThreads();
    }

    @Test
    void listenAddressMayDifferFromTheAdvertisedAddress() {
        // Peer 2 is known by a name that only the others can resolve.
        SortedMap<PeerId, PeerAddress> named = new TreeMap<>(addresses);
        int port = addresses.get(PeerId.of(2)).port();
        named.put(PeerId.of(2), new PeerAddress(PeerId.of(2), "two.outside", port));
        NameLookup.Names outside = _ -> new InetAddress[] {InetAddress.getLoopbackAddress()};
        NettyTransport inner = NettyTransport.builder()
                .bindHost("127.0.0.1")
                .bindPort(port)
                .names(host -> {
                    throw new UnknownHostException(host);
                })
                .build();
        NettyTransport outer = NettyTransport.builder().names(outside).build();

        try (TestPeer two = new TestPeer(inner, hello(2), named);
                TestPeer three = new TestPeer(outer, hello(3), named)) {
            three.link(2);
            two.link(3);
        }
        assertNoThreads();
    }

    @Test
    void reportsAnUnknownNameAndResolvesItAgainOnEachAttempt() {
        Map<String, InetAddress[]> known = new ConcurrentHashMap<>();
        NettyTransport transport = NettyTransport.builder()
                .names(host -> {
                    InetAddress[] found = known.get(host);
                    if (found == null) {
                        throw new UnknownHostException(host);
                    }
                    return found;
                })
                .build();
        SortedMap<PeerId, PeerAddress> named = new TreeMap<>(addresses);
        named.put(
                PeerId.of(1),
                new PeerAddress(PeerId.of(1), "one", addresses.get(PeerId.of(1)).port()));

        try (TestPeer two = new TestPeer(transport, hello(2), named)) {
            LinkEvent.Unreachable unreachable = two.next(LinkEvent.Unreachable.class, event -> event.peer() == 1);
            assertThat(unreachable.why()).contains("one:", "host name is unknown");

            known.put("one", new InetAddress[] {InetAddress.getLoopbackAddress()});
            assertLinksOnNextAttempt(two);
        }
    }

    /** Starts peer 1 with a wrong address for peer 2, so that only peer 2 can establish the link. */
    private void assertLinksOnNextAttempt(TestPeer two) {
        SortedMap<PeerId, PeerAddress> alone = new TreeMap<>(addresses);
        alone.put(
                PeerId.of(2),
                new PeerAddress(PeerId.of(2), "127.0.0.1", FreePorts.ports(1).get(0)));
        try (TestPeer one = new TestPeer(NettyTransport.plaintext(), hello(1), alone)) {
            two.link(1);
            one.link(2);
        }
    }

    @Test
    void reconnectsAfterFailingToCreateASocket() {
        AtomicBoolean socketsExhausted = new AtomicBoolean(true);
        NettyTransport transport = NettyTransport.builder()
                .epoll(false)
                .sockets(() -> {
                    if (socketsExhausted.get()) {
                        throw new ChannelException("Too many open files");
                    }
                    return new NioSocketChannel();
                })
                .build();
        try (TestPeer two = new TestPeer(transport, hello(2), addresses)) {
            assertThat(two.next(LinkEvent.Unreachable.class, event -> event.peer() == 1)
                            .why())
                    .contains("Too many open files");
            socketsExhausted.set(false);
            assertLinksOnNextAttempt(two);
        }
    }

    /** For example, when there is no memory for a lookup thread. */
    @Test
    void retriesALookupThatThrowsAnError() {
        AtomicBoolean broken = new AtomicBoolean(true);
        NettyTransport transport = NettyTransport.builder()
                .names(_ -> {
                    if (broken.get()) {
                        throw new OutOfMemoryError("thrown by a test");
                    }
                    return new InetAddress[] {InetAddress.getLoopbackAddress()};
                })
                .build();
        SortedMap<PeerId, PeerAddress> named = new TreeMap<>(addresses);
        named.put(
                PeerId.of(1),
                new PeerAddress(PeerId.of(1), "one", addresses.get(PeerId.of(1)).port()));
        try (TestPeer two = new TestPeer(transport, hello(2), named)) {
            assertThat(two.next(LinkEvent.Unreachable.class, event -> event.peer() == 1)
                            .why())
                    .contains("thrown by a test");
            broken.set(false);
            assertLinksOnNextAttempt(two);
        }
    }

    @Test
    void failsToStartIfItsOwnNameLookupTimesOut() {
        CountDownLatch never = new CountDownLatch(1);
        NettyTransport transport = NettyTransport.builder()
                .ownNameMillis(100)
                .names(host -> {
                    var _ = Waiting.uninterruptibly(
                            System.nanoTime() + TimeUnit.MINUTES.toNanos(1),
                            left -> never.await(left, TimeUnit.NANOSECONDS));
                    throw new UnknownHostException(host);
                })
                .build();
        SortedMap<PeerId, PeerAddress> named = new TreeMap<>(addresses);
        named.put(PeerId.of(2), new PeerAddress(PeerId.of(2), "two", 7400));
        try {
            assertThatThrownBy(() -> new TestPeer(transport, hello(2), named))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("two:7400: the host name was not found within 100 ms. Check this host's DNS");
        } finally {
            never.countDown();
            awaitLookupThreads();
        }
    }

    /** On a container's thread, such state would keep an undeployed application's class loader alive. */
    @Test
    void leavesNoThreadLocalStateOnTheStartingThread() throws Exception {
        FutureTask<Boolean> start = new FutureTask<>(() -> {
            new TestPeer(NettyTransport.plaintext(), hello(2), addresses).close();
            return InternalThreadLocalMap.getIfSet() == null;
        });
        new Thread(start, "container").start();
        assertThat(start.get(30, TimeUnit.SECONDS)).isTrue();
    }

    /** {@link LibraryVersionsTest} uses real jars of other versions. */
    @ParameterizedTest
    @CsvSource({"com.google.protobuf., needs protobuf-java 3.25", "io.netty.bootstrap., needs Netty 4.1.100"})
    void reportsMissingLibrariesAtStartup(String missing, String needed) throws Exception {
        ClassLoader application = getClass().getClassLoader();
        ClassLoader loader = new ClassLoader(application) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith(missing)) {
                    throw new ClassNotFoundException(name);
                }
                if (!name.startsWith("io.zab.transport.netty.")) {
                    return super.loadClass(name, resolve);
                }
                Class<?> known = findLoadedClass(name);
                return known == null ? findClass(name) : known;
            }

            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                try (InputStream in = application.getResourceAsStream(name.replace('.', '/') + ".class")) {
                    byte[] code = Objects.requireNonNull(in).readAllBytes();
                    return defineClass(name, code, 0, code.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        };
        Transport transport = (Transport) loader.loadClass(NettyTransport.class.getName())
                .getMethod("plaintext")
                .invoke(null);
        assertThatThrownBy(() -> new TestPeer(transport, hello(2), addresses))
                .isInstanceOf(StartException.class)
                .hasMessageContaining(needed)
                .hasMessageContaining("mvn dependency:tree");
    }

    @Test
    void aSlowLookupDoesNotBlockOtherLinks() {
        CountDownLatch never = new CountDownLatch(1);
        NettyTransport transport = NettyTransport.builder()
                .handshakeMillis(200)
                .names(host -> {
                    var _ = Waiting.uninterruptibly(
                            System.nanoTime() + TimeUnit.MINUTES.toNanos(1),
                            left -> never.await(left, TimeUnit.NANOSECONDS));
                    throw new UnknownHostException(host);
                })
                .build();
        SortedMap<PeerId, PeerAddress> named = new TreeMap<>(addresses);
        named.put(PeerId.of(1), new PeerAddress(PeerId.of(1), "slow", 7400));

        try (TestPeer two = new TestPeer(transport, hello(2), named);
                TestPeer three = new TestPeer(NettyTransport.plaintext(), hello(3), addresses)) {
            three.link(2);
            two.link(3);
            assertThat(two.next(LinkEvent.Unreachable.class, event -> event.peer() == 1)
                            .why())
                    .contains("could not be looked up within 200 ms");
        } finally {
            never.countDown();
            awaitLookupThreads();
        }
    }

    @Test
    void reportsAndRefusesAnAddressThatBelongsToAnotherPeer() {
        SortedMap<PeerId, PeerAddress> swapped = new TreeMap<>(addresses);
        swapped.put(
                PeerId.of(1),
                new PeerAddress(
                        PeerId.of(1), "127.0.0.1", addresses.get(PeerId.of(3)).port()));

        try (TestPeer three = new TestPeer(NettyTransport.plaintext(), hello(3), addresses);
                TestPeer two = new TestPeer(NettyTransport.plaintext(), hello(2), swapped)) {
            three.link(2);

            two.next(
                    LinkEvent.Unreachable.class,
                    event -> event.peer() == 1 && String.valueOf(event.why()).contains("but found peer 3"));
            assertThat(two.linked(1)).isFalse();
        }
    }

    /** A lookup that outlasted close() ends on its own, and must not be taken for a leak of the next test. */
    private static void awaitLookupThreads() {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals("zab-network-names")) {
                assertThat(Waiting.forEnd(thread, until)).isTrue();
            }
        }
    }

    private static void assertNoThreads() {
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .noneMatch(name -> name.startsWith("zab-network") || name.startsWith("globalEventExecutor"));
    }
}
