package io.zab.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.ZabNode;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Publishes the tree, sessions, connections and watches of a {@link ZkServer}. It needs zab-zookeeper. Thread-safe. */
public final class ZkMetrics implements MeterBinder, AutoCloseable {
    /** A status is a task for the thread that serves the clients, so the meters of one scrape share it. */
    private static final long STATUS_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private record Reading(ZkStatus status, long nanos) {}

    private final @Nullable ZabNode node;
    private final ZkServer server;
    private final Supplier<ZkStatus> source;
    private final LongSupplier clock;
    private final List<Meters> bindings = new ArrayList<>();
    private volatile @Nullable Reading last;

    /** Creates a binder whose meters have no tags, for a registry that holds one server. */
    public ZkMetrics(ZkServer server) {
        this(null, Objects.requireNonNull(server, "server"), server::status, System::nanoTime);
    }

    /** Creates a binder whose meters have the tags of {@code node}, which runs the server. */
    public ZkMetrics(ZabNode node, ZkServer server) {
        this(
                Objects.requireNonNull(node, "node"),
                Objects.requireNonNull(server, "server"),
                server::status,
                System::nanoTime);
    }

    ZkMetrics(@Nullable ZabNode node, ZkServer server, Supplier<ZkStatus> source, LongSupplier clock) {
        this.node = node;
        this.server = server;
        this.source = source;
        this.clock = clock;
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        Meters meters = node == null ? new Meters(registry) : new Meters(registry, node);
        meters.gauge(
                "zab.zookeeper.serving", "1 if the node admits clients, otherwise 0", () -> status().serving() ? 1 : 0);
        meters.gauge("zab.zookeeper.nodes", "Nodes in the tree", () -> status().nodes());
        meters.gauge("zab.zookeeper.nodes.ephemeral", "Ephemeral nodes in the tree", () -> status().ephemeralNodes());
        meters.gauge("zab.zookeeper.tree", BaseUnits.BYTES, "Estimated heap of the tree", () -> status().treeBytes());
        meters.gauge(
                "zab.zookeeper.tree.limit", BaseUnits.BYTES, "This node's limit for the tree", server::treeBytesMax);
        meters.gauge("zab.zookeeper.sessions", "Open sessions in the cluster", () -> status().sessions());
        meters.gauge("zab.zookeeper.sessions.local", "Sessions that this node times", () -> status().localSessions());
        meters.gauge("zab.zookeeper.connections", "This node's client connections", () -> status().connections());
        meters.gauge(
                "zab.zookeeper.connections.memory",
                BaseUnits.BYTES,
                "Estimated memory of this node's client connections",
                () -> status().clientBytes());
        meters.gauge("zab.zookeeper.watches", "Watches of this node's connections", () -> status().watches());
        meters.gauge("zab.zookeeper.watches.paths", "Distinct paths of those watches", () -> status().watchedPaths());
        meters.gauge(
                "zab.zookeeper.requests.inflight",
                "Requests that have been read but not answered",
                () -> status().outstandingRequests());
        meters.gauge(
                "zab.zookeeper.latency.mean",
                "seconds",
                "Mean time to answer a request since the start",
                () -> seconds(status().latencyMean()));
        meters.gauge(
                "zab.zookeeper.latency.max",
                "seconds",
                "Longest time to answer a request since the start",
                () -> seconds(status().latencyMax()));
        meters.gauge(
                "zab.zookeeper.certificate.expiry",
                "seconds",
                "Unix time at which the certificate of the secure port expires",
                () -> server.certificateExpiry()
                        .map(expiry -> (double) expiry.getEpochSecond())
                        .orElse(Double.NaN));
        // The gauges keep this binder reachable for the counters.
        meters.total(
                "zab.zookeeper.packets.received",
                "Frames from clients",
                this,
                self -> self.status().packetsReceived());
        meters.total(
                "zab.zookeeper.packets.sent",
                "Replies and events for clients",
                this,
                self -> self.status().packetsSent());
        bindings.add(meters);
    }

    private ZkStatus status() {
        Reading reading = last;
        if (reading == null || clock.getAsLong() - reading.nanos() >= STATUS_NANOS) {
            reading = new Reading(source.get(), clock.getAsLong());
            last = reading;
        }
        return reading.status();
    }

    private static double seconds(Duration time) {
        return time.toNanos() / 1e9;
    }

    /** Removes the meters from every registry. */
    @Override
    public synchronized void close() {
        bindings.forEach(Meters::remove);
        bindings.clear();
    }
}
