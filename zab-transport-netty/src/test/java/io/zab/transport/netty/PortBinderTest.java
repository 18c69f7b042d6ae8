package io.zab.transport.netty;

import static io.zab.transport.netty.DynamicPeers.plaintext;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerAddress;
import io.zab.StartException;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.netty.loop.NameLookup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests how a starting peer waits for its own name and port. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
@Tag("integration")
class PortBinderTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private static final NameLookup.Names UNKNOWN = host -> {
        throw new UnknownHostException(host);
    };

    /** Resolves to an address that is reserved for documentation. Nothing connects to it. */
    private static final NameLookup.Names FOREIGN = _ -> InetAddress.getAllByName("192.0.2.1");

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    private final PeerAddress first = peers.address(1);
    private final PeerAddress named = new PeerAddress(first.peer(), "one", first.port());

    private void assertListens(TestPeer one) {
        TlsPeers.exchange(peers.openDynamic(DynamicPeers.OBSERVER, plaintext(), first), one);
    }

    private static NameLookup.Names atFirst(NameLookup.Names wrong) {
        AtomicInteger lookups = new AtomicInteger();
        return host -> lookups.incrementAndGet() < 3 ? wrong.addressesOf(host) : new InetAddress[] {LOOPBACK};
    }

    @Test
    void waitsUntilItsOwnNameIsKnown() {
        assertListens(peers.openDynamic(1, plaintext().names(atFirst(UNKNOWN)), named));

        assertThat(peers.logged("cannot listen yet")).singleElement().asString().contains("WARN", "one is unknown");
    }

    @Test
    void waitsUntilItsOwnNameNoLongerLeadsToAnotherHost() {
        assertListens(peers.openDynamic(1, plaintext().names(atFirst(FOREIGN)), named));
    }

    @Test
    void listensOnTheLocalOneOfSeveralAddresses() {
        NameLookup.Names both = host -> new InetAddress[] {FOREIGN.addressesOf(host)[0], LOOPBACK};

        assertListens(peers.openDynamic(1, plaintext().names(both), named));
    }

    @Test
    void waitsUntilItsPortIsFree() throws Exception {
        FutureTask<TestPeer> start = new FutureTask<>(() -> peers.openDynamic(1, plaintext(), first));
        try (ServerSocket taken = new ServerSocket(first.port(), 1, LOOPBACK)) {
            new Thread(start, "start").start();
            peers.awaitLogged("cannot listen yet, because port " + taken.getLocalPort() + " is in use");
        }

        assertListens(start.get(60, TimeUnit.SECONDS));
    }

    /** The server tells a failure of the network from an invalid setting by this cause. */
    @Test
    void aNameThatStaysUnknownIsAnIoFailure() {
        assertThatThrownBy(() -> peers.openDynamic(1, plaintext().names(UNKNOWN).ownNameMillis(200), named))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("the host name was not found within 200 ms")
                .hasCauseInstanceOf(IOException.class);
    }

    @Test
    void aNameThatKeepsLeadingToAnotherHostIsNamedAsTheCause() {
        assertThatThrownBy(() -> peers.openDynamic(1, plaintext().names(FOREIGN).ownNameMillis(3_000), named))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("one resolves to 192.0.2.1, which is not an address of this host")
                .hasCauseInstanceOf(IOException.class);
    }

    @Test
    void anInterruptEndsTheWait() throws Exception {
        FutureTask<Boolean> start = new FutureTask<>(() -> {
            assertThatThrownBy(() -> peers.openDynamic(1, plaintext().names(UNKNOWN), named))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("Interrupted");
            return Thread.interrupted();
        });
        Thread thread = new Thread(start, "start");
        thread.start();
        peers.awaitLogged("cannot listen yet");

        thread.interrupt();

        assertThat(start.get(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void closingTheTransportEndsTheWait() {
        NettyTransport transport = plaintext().names(UNKNOWN).build();
        FutureTask<TestPeer> start = new FutureTask<>(() ->
                new TestPeer(transport, DynamicPeers.listing(1, named), new TreeMap<>(Map.of(named.peer(), named))));
        new Thread(start, "start").start();
        peers.awaitLogged("cannot listen yet");

        transport.close();

        assertThatThrownBy(() -> start.get(60, TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(StartException.class)
                .hasMessageContaining("was closed while it waited to listen");
    }
}
