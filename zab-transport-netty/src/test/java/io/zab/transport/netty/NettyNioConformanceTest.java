package io.zab.transport.netty;

import io.zab.testkit.transport.TransportConformance;
import io.zab.transport.Transport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the conformance suite with NIO and one transport shared by all peers. */
@ExtendWith(NoLeaks.class)
@Tag("integration")
class NettyNioConformanceTest extends TransportConformance {
    private final NettyTransport shared =
            NettyTransport.builder().epoll(false).handshakeMillis(20_000).build();

    @Override
    protected Transport transport(int id) {
        return shared;
    }
}
