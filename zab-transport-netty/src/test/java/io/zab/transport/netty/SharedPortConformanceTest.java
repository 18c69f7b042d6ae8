package io.zab.transport.netty;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.testkit.transport.DynamicTransportConformance;
import io.zab.testkit.transport.TestPeer;
import io.zab.testkit.transport.TransportConformance;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the conformance suites on ports that two other clusters share. Peer 2 uses NIO, and the others epoll on Linux. */
@ExtendWith(NoLeaks.class)
@Tag("integration")
class SharedPortConformanceTest {
    private static final TestKey KEY = TestAuthority.selfSigned();

    private static Transport crowded(int id, NettyTransport.Builder builder) {
        return new Crowded(
                builder.sharePort().epoll(id != 2).handshakeMillis(20_000).build());
    }

    private static NettyTransport.Builder secured(Path keyFile) {
        return NettyTransport.builder().tls(Tls.sharedKey(TestKey.write(keyFile, KEY.keyPem() + KEY.chainPem())));
    }

    /** Opens two neighbours at each listening address first. They stay open until the transport closes. */
    private static final class Crowded implements Transport {
        private final NettyTransport transport;
        private final Set<PeerAddress> crowded = new HashSet<>();

        Crowded(NettyTransport transport) {
            this.transport = transport;
        }

        @Override
        public Endpoint open(Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener) {
            return open(hello, addresses, listener, 1);
        }

        @Override
        public Endpoint open(
                Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener, int level) {
            Hello own = hello.get();
            PeerAddress address = addresses.get(own.peer());
            if (address != null && crowded.add(address)) {
                for (String name : List.of("group-1", "group-2")) {
                    Hello neighbour = new Hello(
                            name,
                            new TreeSet<>(Set.of(own.peer())),
                            own.peer(),
                            own.opening(),
                            null,
                            own.payloadBytesMax(),
                            own.heartbeat(),
                            own.followerTimeout());
                    var _ = new TestPeer(transport, neighbour, new TreeMap<>(Map.of(own.peer(), address)));
                }
            }
            return transport.open(hello, addresses, listener, level);
        }

        @Override
        public int levelMax() {
            return transport.levelMax();
        }

        @Override
        public void close() {
            transport.close();
            crowded.clear();
        }
    }

    @Nested
    class Plaintext extends TransportConformance {
        private final Map<Integer, Transport> processes = new TreeMap<>();

        @Override
        protected Transport transport(int id) {
            return processes.computeIfAbsent(id, _ -> crowded(id, NettyTransport.builder()));
        }
    }

    @Nested
    class PlaintextAtLevel2 extends DynamicTransportConformance {
        private final Map<Integer, Transport> processes = new TreeMap<>();

        @Override
        protected Transport transport(int id) {
            return processes.computeIfAbsent(id, _ -> crowded(id, NettyTransport.builder()));
        }
    }

    @Nested
    @Tag("long")
    class WithTls extends TransportConformance {
        private final Map<Integer, Transport> processes = new TreeMap<>();

        @TempDir
        Path directory;

        @Override
        protected Transport transport(int id) {
            return processes.computeIfAbsent(id, _ -> crowded(id, secured(directory.resolve(id + ".key"))));
        }
    }

    @Nested
    @Tag("long")
    class WithTlsAtLevel2 extends DynamicTransportConformance {
        private final Map<Integer, Transport> processes = new TreeMap<>();

        @TempDir
        Path directory;

        @Override
        protected Transport transport(int id) {
            return processes.computeIfAbsent(id, _ -> crowded(id, secured(directory.resolve(id + ".key"))));
        }
    }
}
