package io.zab.benchmarks.transactions;

import io.zab.Role;
import io.zab.ZabNode;
import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.NetworkDelay;
import io.zab.benchmarks.transactions.workloads.Workload;
import io.zab.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/** One node with the default settings and one workload, and the callers at that node. */
final class ZabReplica<S extends Record, T> implements AutoCloseable {
    /** What the three nodes of a cluster have in common. */
    record Setup(Contender system, Row row, int scale, List<Integer> ports, long roundTripNanos, String directory) {}

    private final int index;
    private final Row row;
    private final NettyTransport transport;
    private final ZabNode node;
    final ZabClient<S, T> client;
    final Callers<S, T> callers;

    /** Starts the node with this index, from 0. */
    ZabReplica(int index, Setup setup, Workload<S, T> workload) {
        this.index = index;
        row = setup.row;
        client = setup.system == Contender.RECORD ? new RecordClient<>(workload) : new MachineClient<>(workload);
        callers = new Callers<>(workload, client);
        NetworkDelay.use(Duration.ofNanos(setup.roundTripNanos));
        transport = ZabMember.listeningAt(setup.ports.get(index)).build();
        node = ZabNode.builder()
                .id(index + 1)
                .peers(ZabMember.peers(setup.ports))
                .dataDir(Path.of(setup.directory, "zab-" + index))
                .transport(transport)
                .mount(client.mount())
                .start();
    }

    boolean leads() throws Exception {
        node.awaitReady(Waits.LIMIT);
        return node.status().role() == Role.LEADING;
    }

    Result run(int count, Timing timing) throws Exception {
        if (count == 0) {
            return Result.NONE;
        }
        AtomicBoolean snapshotting = new AtomicBoolean(row == Row.SNAPSHOTS && leads());
        Future<Boolean> snapshots = Waits.inThread("snapshots", () -> {
            while (snapshotting.get()) {
                Waits.get(node.admin().takeSnapshot(Waits.LIMIT));
            }
            return true;
        });
        try {
            return callers.run(count, _ -> index, timing);
        } finally {
            snapshotting.set(false);
            Waits.get(snapshots);
        }
    }

    @Override
    public void close() {
        node.close();
        transport.close();
    }
}
