package io.zab.benchmarks.transactions;

import io.zab.benchmarks.transactions.workloads.Counters;
import io.zab.benchmarks.transactions.workloads.Expiry;
import io.zab.benchmarks.transactions.workloads.Logs;
import io.zab.benchmarks.transactions.workloads.PortableWorkload;
import io.zab.benchmarks.transactions.workloads.SmallBank;
import io.zab.benchmarks.transactions.workloads.Tpcc;
import io.zab.benchmarks.transactions.workloads.WatchedLogs;
import io.zab.benchmarks.transactions.workloads.Workload;
import io.zab.benchmarks.transactions.workloads.Ycsb;
import java.util.List;
import java.util.Locale;

/** The loads of the {@code transactions} command. */
enum Row {
    TPCC("TPC-C"),
    SMALLBANK("SmallBank"),
    YCSB_A("YCSB A"),
    LOGS("Tenants' logs"),
    DESCENDING("Tenants' logs, 50 entries read downwards"),
    WATCHES("Tenants' logs, each watched on every node"),
    LONG_KEYS("Counters with keys of 500 characters"),
    EXPIRY("Inserts beside expiry"),
    SNAPSHOTS("A larger SmallBank, during snapshots"),
    LEADER_READS("64 readers at the leader"),
    FOLLOWER_READS("64 readers at a follower");

    /** The rows that every system runs. */
    static final List<Row> PORTABLE = List.of(TPCC, SMALLBANK, YCSB_A, LOGS);

    static final int READERS = 64;

    final String label;

    Row(String label) {
        this.label = label;
    }

    Workload<?, ?> workload(int scale) {
        return switch (this) {
            case TPCC -> new Tpcc(3 * scale);
            case SMALLBANK -> new SmallBank(18_000 * scale);
            case YCSB_A -> new Ycsb(10_000 * scale);
            case LOGS -> new Logs(300 * scale, 1);
            case DESCENDING -> new Logs(300 * scale, 50);
            case WATCHES -> new WatchedLogs(300 * scale);
            case LONG_KEYS -> Counters.increments(20_000 * scale, 495);
            case EXPIRY -> new Expiry();
            case SNAPSHOTS -> new SmallBank(100_000 * scale);
            case LEADER_READS, FOLLOWER_READS -> Counters.reads(1_000 * scale);
        };
    }

    /** Returns the workload of a row in {@link #PORTABLE}. */
    PortableWorkload<?, ?> portableWorkload(int scale) {
        return (PortableWorkload<?, ?>) workload(scale);
    }

    boolean runsOn(Contender system) {
        return system.isZab() ? this != WATCHES || system == Contender.RECORD : PORTABLE.contains(this);
    }

    boolean onlyReads() {
        return this == LEADER_READS || this == FOLLOWER_READS;
    }

    /** Returns the callers of one of zab's nodes, counted from the leader. */
    int callersAt(int nodeAfterLeader, int callersPerNode) {
        if (!onlyReads()) {
            return callersPerNode;
        }
        return nodeAfterLeader == (this == LEADER_READS ? 0 : 1) ? READERS : 0;
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
