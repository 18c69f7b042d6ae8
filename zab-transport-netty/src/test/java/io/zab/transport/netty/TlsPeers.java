package io.zab.transport.netty;

import static io.zab.transport.netty.HandshakeTest.hello;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.concurrent.LogQueue;
import io.zab.testkit.transport.FreePorts;
import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.SampleMessages;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.Hello;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Opens the peers of a TLS or level 2 test, and records the log. After each test it closes the peers, and checks that no thread is
 * left and that the log has no error, no private key and no password.
 */
final class TlsPeers implements BeforeEachCallback, AfterEachCallback {
    /** Longer than any pause of a busy machine, so that only the test breaks links. */
    static final Duration FOLLOWER_TIMEOUT = Duration.ofSeconds(20);

    final SortedMap<PeerId, PeerAddress> addresses = FreePorts.addresses(3);

    private final Map<Integer, NettyTransport> transports = new HashMap<>();
    private final List<TestPeer> peers = new ArrayList<>();
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getLevel() + " " + event.getFormattedMessage());
        }
    };

    /** Returns a builder that reloads quickly and has a generous handshake timeout. */
    static NettyTransport.Builder builder(Tls tls) {
        return NettyTransport.builder().tls(tls).reloadMillis(50).handshakeMillis(20_000);
    }

    static Hello helloOf(int id) {
        return hello(id, Duration.ofMillis(100), FOLLOWER_TIMEOUT);
    }

    TestPeer open(int id, Tls tls) {
        return open(id, builder(tls));
    }

    TestPeer open(int id, NettyTransport.Builder builder) {
        return open(helloOf(id), builder, addresses);
    }

    TestPeer open(Hello own, NettyTransport.Builder builder, SortedMap<PeerId, PeerAddress> where) {
        return open(own, builder, where, 1);
    }

    /** Opens a peer at level 2. It is dial-only unless {@code listed} has its id. */
    TestPeer openDynamic(int id, NettyTransport.Builder builder, PeerAddress... listed) {
        SortedMap<PeerId, PeerAddress> where = new TreeMap<>();
        for (PeerAddress address : listed) {
            where.put(address.peer(), address);
        }
        return open(DynamicPeers.listing(id, listed), builder, where, 2);
    }

    private TestPeer open(Hello own, NettyTransport.Builder builder, SortedMap<PeerId, PeerAddress> where, int level) {
        NettyTransport transport = builder.build();
        TestPeer peer = new TestPeer(transport, own, where, level);
        transports.put(own.peer().value(), transport);
        peers.add(peer);
        return peer;
    }

    PeerAddress address(int id) {
        return addresses.get(PeerId.of(id));
    }

    SecurityStatus security(int id) {
        return transports.get(id).security();
    }

    /** Connects to a peer with TLS. The handshake runs at the first read or write. */
    SSLSocket connect(int id, SSLContext context) throws IOException {
        PeerAddress to = address(id);
        SSLSocket socket = (SSLSocket)
                context.getSocketFactory().createSocket(RawPeer.connect(to, 64 << 10), to.host(), to.port(), true);
        socket.setSoTimeout(20_000);
        return socket;
    }

    /** Waits until {@code at} reports an error about a peer (0: unidentified) that contains {@code text}. */
    static String reported(TestPeer at, int peer, String text) {
        return String.valueOf(at.next(
                        LinkEvent.Unreachable.class,
                        event -> event.peer() == peer
                                && String.valueOf(event.why()).contains(text))
                .why());
    }

    /** Checks that a message gets through in each direction. */
    static void exchange(TestPeer one, TestPeer other) {
        for (List<TestPeer> pair : List.of(List.of(one, other), List.of(other, one))) {
            pair.get(0).send(pair.get(1).hello().peer().value(), SampleMessages.ordinary(7));
            assertThat(pair.get(1).next(LinkEvent.Received.class).message()).isEqualTo(SampleMessages.ordinary(7));
        }
    }

    /** Returns the log lines so far that contain {@code text}. Each starts with its level. */
    List<String> logged(String text) {
        LogQueue.SHARED.flush(Duration.ofMinutes(1));
        return lines.stream().filter(line -> line.contains(text)).toList();
    }

    /** Waits for a log line that contains {@code text}. */
    String awaitLogged(String text) {
        await("a log line with " + text, () -> !logged(text).isEmpty());
        return logged(text).get(0);
    }

    static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.getAsBoolean()) {
            assertThat(deadline - System.nanoTime()).as("waiting for " + what).isPositive();
            LockSupport.parkNanos(2_000_000);
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        record();
    }

    /** Starts to record the log, for a test that expects errors and therefore does not register this extension. */
    void record() {
        appender.start();
        logger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
        logger(NettyTransport.class.getName()).setLevel(Level.INFO);
    }

    void stopRecording() {
        logger(NettyTransport.class.getName()).setLevel(null);
        logger(Logger.ROOT_LOGGER_NAME).detachAppender(appender);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        try {
            transports.values().forEach(NettyTransport::close);
            peers.forEach(TestPeer::close);
            await(
                    "the TLS threads to end",
                    () -> Thread.getAllStackTraces().keySet().stream()
                            .noneMatch(thread -> thread.getName().matches("zab-network-(keys|handshakes)")));
        } finally {
            stopRecording();
        }
        LogQueue.SHARED.flush(Duration.ofMinutes(1));
        assertThat(lines).noneMatch(line -> line.startsWith("ERROR") || line.contains("exceptionCaught"));
        lines.forEach(TlsPeers::assertNoSecret);
    }

    /** Fails if the text has the test password or anything that looks like a line of a PEM block. */
    static void assertNoSecret(String text) {
        assertThat(text).doesNotContain(TestKey.PASSWORD).doesNotContainPattern("[A-Za-z0-9+]{40}");
    }

    private static Logger logger(String name) {
        return (Logger) LoggerFactory.getLogger(name);
    }
}
