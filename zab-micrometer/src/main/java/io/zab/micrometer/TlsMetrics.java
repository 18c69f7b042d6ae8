package io.zab.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.ZabNode;
import io.zab.transport.netty.NettyTransport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Publishes the certificate expiry and the TLS state of a node's transport. It needs zab-transport-netty. Thread-safe. */
public final class TlsMetrics implements MeterBinder, AutoCloseable {
    private final ZabNode node;
    private final NettyTransport transport;
    private final List<Meters> bindings = new ArrayList<>();

    /**
     * Creates a binder.
     *
     * @param transport the transport of {@code node}; it need not use TLS
     */
    public TlsMetrics(ZabNode node, NettyTransport transport) {
        this.node = Objects.requireNonNull(node, "node");
        this.transport = Objects.requireNonNull(transport, "transport");
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        Meters meters = new Meters(registry, node);
        meters.gauge("zab.tls.certificate.expiry", "seconds", "Unix time at which the certificate expires", () -> {
            Instant expiry = transport.security().certificateExpiry();
            return expiry == null ? Double.NaN : expiry.getEpochSecond();
        });
        meters.gauge(
                "zab.tls.reload.failed",
                "1 if the latest keys could not be loaded, otherwise 0",
                () -> transport.security().lastReloadError() == null ? 0 : 1);
        meters.gauge(
                "zab.tls.plaintext.links",
                "Links to other nodes that are not encrypted",
                () -> transport.security().plaintextLinks().size());
        bindings.add(meters);
    }

    /** Removes the meters from every registry. */
    @Override
    public synchronized void close() {
        bindings.forEach(Meters::remove);
        bindings.clear();
    }
}
