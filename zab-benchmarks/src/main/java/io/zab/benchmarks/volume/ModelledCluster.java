package io.zab.benchmarks.volume;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.replication.JvmCluster;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.voter.Layout;
import io.zab.benchmarks.voter.Product;
import io.zab.benchmarks.voter.TimedWrites;
import io.zab.benchmarks.voter.VoterJvm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Three voters of one system, each in a JVM on a modelled machine. */
final class ModelledCluster implements AutoCloseable {
    static final int VOTERS = 3;
    static final int PAYLOAD_BYTES = 100;

    /** The writes of a turn's measured time, and the median voter's syncs for each write of the whole turn. */
    record Turn(List<Span> writes, double syncsPerWrite) {}

    private final Machines machines;
    private final JvmCluster voters;

    ModelledCluster(Product system, NativeModel model, Path directory, List<String> jvmOptions) throws Exception {
        Layout layout = new Layout(
                system,
                Loopback.freePorts(VOTERS * Layout.PORTS_PER_VOTER),
                directory.toAbsolutePath().toString());
        List<String> options = new ArrayList<>(jvmOptions);
        options.add("-D" + VoterJvm.MOUNT_PROPERTY + "=true");
        machines = new Machines(model, directory, layout.replicationPorts());
        try {
            voters = JvmCluster.start(layout, VOTERS, machines::launcher, options);
        } catch (Exception e) {
            machines.close();
            throw e;
        }
    }

    /** Runs a row's load. It throws if a write fails, the leader changes, or the writes bypass the model. */
    Turn run(VolumeRow row, Hardware hardware, int randomPerSecond, Timing timing) throws Exception {
        JvmCluster.Leader leader = voters.awaitLeader();
        int voter = (leader.voter() + (row.isAtFollower() ? 1 : 0)) % VOTERS;
        machines.use(hardware);
        machines.takeCharges();
        TimedWrites.Result result = voters.jvm(voter)
                .timeWrites(
                        voter,
                        new TimedWrites.Load(
                                row.callers(),
                                row.randomPerSecond(randomPerSecond),
                                PAYLOAD_BYTES,
                                timing.warmUp().toMillis(),
                                timing.measured().toMillis()));
        List<ControlFile.Charges> charges = machines.takeCharges();
        if (!voters.awaitLeader().equals(leader)) {
            throw new IllegalStateException("The leader changed during a turn. Measure on an idle machine");
        }
        checkCharged(charges, result.acknowledged());
        return new Turn(
                result.measured(), Figures.median(charges, each -> (double) each.syncs() / result.acknowledged()));
    }

    /** A system that syncs in a way that the model misses would look fast. */
    static void checkCharged(List<ControlFile.Charges> charges, long writes) {
        long synced = charges.stream()
                .mapToLong(each -> Math.min(each.bytes(), writes * PAYLOAD_BYTES))
                .sum();
        if (synced < (VOTERS / 2 + 1) * writes * PAYLOAD_BYTES) {
            throw new IllegalStateException(
                    writes + " writes were acknowledged, but no quorum of volumes was charged for them: " + charges
                            + ". Check that the system syncs, and that volume.c replaces the calls that it uses");
        }
    }

    /** Makes zab's later snapshots this large, and begins to record them. */
    void resizeState(int mebibytes) throws Exception {
        snapshotsSince(0);
        int leader = voters.awaitLeader().voter();
        voters.jvm(leader).resizeState(leader, mebibytes);
    }

    /** Returns each voter's finished snapshots that began after a time of {@link Span#now}. */
    List<List<Span>> snapshotsSince(long micros) throws Exception {
        List<List<Span>> snapshots = new ArrayList<>();
        for (int voter = 0; voter < VOTERS; voter++) {
            snapshots.add(voters.jvm(voter).snapshots(voter).stream()
                    .filter(span -> span.start() > micros)
                    .toList());
        }
        return snapshots;
    }

    @Override
    public void close() {
        try (machines) {
            voters.close();
        }
    }
}
