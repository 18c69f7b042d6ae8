package io.zab.testkit.transport;

import io.zab.transport.InMemoryNetwork;
import io.zab.transport.Transport;
import org.junit.jupiter.api.Tag;

/** Runs the conformance suite against the in-memory network. */
@Tag("integration")
class InMemoryNetworkConformanceTest extends TransportConformance {
    private final InMemoryNetwork network = new InMemoryNetwork();

    @Override
    protected Transport transport(int id) {
        return network.transport(id);
    }
}
