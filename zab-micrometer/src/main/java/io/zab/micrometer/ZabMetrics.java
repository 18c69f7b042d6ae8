package io.zab.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.NodeHealth;
import io.zab.NodeStatus;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.heap.SharedHeap;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;

/**
 * Publishes a node's role, health, elections, proposals, latencies, lag, disk space, snapshots, members, backups and records.
 * Thread-safe.
 *
 * <pre>{@code
 * ZabMetrics metrics = new ZabMetrics(node);
 * metrics.bindTo(registry);
 * }</pre>
 *
 * <p>Every meter has the tags {@code zab.cluster} and {@code zab.node}, so several nodes can share a registry. The second
 * is the node's id, or {@code observer} for an observer with a random id. Counters and timers start at the time of
 * binding, and a record's at the node's start. Close this binder before binding another one with the same tags.
 *
 * <p>If you push metrics, add a common tag for the host, to tell observers with random ids apart. Observers that share
 * one registry need fixed ids below 32,768.
 *
 * <p>The two latency timers have histogram buckets from 250 µs to 5 s. Above 5,000 proposals per second, the commit
 * latency is measured on a random sample of about that rate, so take the throughput from {@code zab.proposals}, or
 * for a record from {@code zab.record.updates}. A lag that spans epochs counts only the records of the latest epoch. The {@code peer} tag names each other voter. Its
 * gauges appear and disappear with voter changes, and none names an observer.
 */
public final class ZabMetrics implements MeterBinder, AutoCloseable {
    private record Binding(MeterRegistry registry, Meters meters, EventMeters events, PeerMeters peers) {}

    private final ZabNode node;
    private final List<Binding> bindings = new ArrayList<>();

    /** Creates a binder for a node that has been started. */
    public ZabMetrics(ZabNode node) {
        this.node = Objects.requireNonNull(node, "node");
    }

    /** Registers the meters. Binding to the same registry again has no effect. */
    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        if (bindings.stream().anyMatch(binding -> binding.registry.equals(registry))) {
            return;
        }
        Meters meters = new Meters(registry, node);
        bindState(meters);
        bindResources(meters);
        MemberMeters.bind(meters, node);
        SharedHeap.of(node).ifPresent(heap -> RecordMeters.bind(meters, heap));
        EventMeters events = new EventMeters(meters);
        node.addMetricsListener(events);
        PeerMeters peers = new PeerMeters(meters, node);
        // Listen first, so that no change falls between the two calls.
        node.addMetricsListener(peers);
        peers.update();
        bindings.add(new Binding(registry, meters, events, peers));
    }

    private void bindState(Meters meters) {
        for (Role role : Role.values()) {
            meters.gauge(
                    "zab.role",
                    "1 for the node's current role, otherwise 0",
                    () -> bit(node.status().role() == role),
                    "role",
                    role.name().toLowerCase(Locale.ROOT));
        }
        meters.gauge(
                "zab.epoch",
                "The epoch in which the node leads or follows, or 0",
                () -> node.status().epoch());
        bindCheck(meters, "live", NodeHealth::live);
        bindCheck(meters, "ready", NodeHealth::ready);
        bindCheck(meters, "safe_to_restart", NodeHealth::safeToRestart);
        meters.gauge("zab.apply.lag", "Committed records that the node has not applied", () -> {
            NodeStatus status = node.status();
            return recordsBetween(status.appliedZxid(), status.committedZxid());
        });
    }

    private void bindCheck(Meters meters, String name, Function<NodeHealth, NodeHealth.Check> check) {
        meters.gauge(
                "zab.health",
                "1 if the health check passes, otherwise 0",
                () -> bit(check.apply(node.health()).ok()),
                "check",
                name);
    }

    private void bindResources(Meters meters) {
        meters.gauge(
                "zab.requests.inflight",
                "Proposals and reads in flight",
                () -> node.status().outstandingRequests());
        meters.gauge(
                "zab.requests.payload",
                BaseUnits.BYTES,
                "Payload size of the proposals in flight",
                () -> node.status().outstandingBytes());
        meters.gauge("zab.disk.usable", BaseUnits.BYTES, "Free space for the data directory", () -> {
            long bytes = node.status().diskUsableBytes();
            return bytes == Long.MAX_VALUE ? Double.NaN : bytes;
        });
        meters.gauge(
                "zab.disk.low",
                "1 while the node rejects proposals for lack of disk space",
                () -> bit(node.status().diskLow()));
        meters.gauge(
                "zab.copy.blocked",
                "1 while the node may be unable to write a full copy of its database",
                () -> bit(node.admin().fullCopyProblem() != null));
    }

    /** Across epochs this is a lower bound, because zxids do not show where the earlier epochs ended. */
    static long recordsBetween(Zxid from, Zxid to) {
        if (!from.isBefore(to)) {
            return 0;
        }
        return from.epoch() == to.epoch() ? to.counter() - from.counter() : to.counter() + 1;
    }

    static int bit(boolean value) {
        return value ? 1 : 0;
    }

    /** Detaches from the node and removes the meters from every registry. It does not close the node. */
    @Override
    public synchronized void close() {
        for (Binding binding : bindings) {
            node.removeMetricsListener(binding.events);
            node.removeMetricsListener(binding.peers);
            binding.peers.close();
            binding.meters.remove();
        }
        bindings.clear();
    }
}
