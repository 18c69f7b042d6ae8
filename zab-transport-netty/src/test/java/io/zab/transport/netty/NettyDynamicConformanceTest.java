package io.zab.transport.netty;

import io.zab.testkit.transport.DynamicTransportConformance;
import io.zab.transport.Transport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the level 2 conformance suite. Peer 2 uses NIO; the others use epoll on Linux. */
@ExtendWith(NoLeaks.class)
@Tag("integration")
class NettyDynamicConformanceTest extends DynamicTransportConformance {
    @Override
    protected Transport transport(int id) {
        return NettyTransport.builder().epoll(id != 2).handshakeMillis(20_000).build();
    }
}
