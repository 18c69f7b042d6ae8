package io.zab.examples.docs;

import io.zab.examples.docs.TransportPageTest.CountingTransport;
import io.zab.testkit.transport.TransportConformance;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.Transport;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;

/** Runs the conformance suite against the transport in docs/reference/transport.md. */
@Tag("long")
class CountingTransportTest extends TransportConformance {
    private final InMemoryNetwork network = new InMemoryNetwork();

    @Override
    protected Transport transport(int id) {
        return new CountingTransport(network.transport(id), new LongAdder());
    }
}
