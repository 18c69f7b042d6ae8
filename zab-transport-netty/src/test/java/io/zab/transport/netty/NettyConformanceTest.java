package io.zab.transport.netty;

import io.zab.testkit.transport.TransportConformance;
import io.zab.transport.Transport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the conformance suite with the platform's default I/O, which is epoll on Linux. */
@ExtendWith(NoLeaks.class)
@Tag("integration")
class NettyConformanceTest extends TransportConformance {
    @Override
    protected Transport transport(int id) {
        return NettyTransport.builder().handshakeMillis(20_000).build();
    }
}
