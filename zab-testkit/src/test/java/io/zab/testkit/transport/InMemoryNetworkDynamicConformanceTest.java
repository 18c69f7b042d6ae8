package io.zab.testkit.transport;

import io.zab.transport.InMemoryNetwork;
import io.zab.transport.Transport;

/** Runs the level 2 conformance suite against the in-memory network. */
class InMemoryNetworkDynamicConformanceTest extends DynamicTransportConformance {
    private final InMemoryNetwork network = new InMemoryNetwork();

    @Override
    protected Transport transport(int id) {
        return network.transport(id);
    }
}
