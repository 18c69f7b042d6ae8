package io.zab.benchmarks.replication;

import com.google.gson.annotations.SerializedName;
import io.zab.benchmarks.voter.Orders;
import io.zab.benchmarks.voter.Product;
import java.util.Locale;

/** The rows of the comparison. By default, three voters share a JVM and the load is at the leader. */
enum Workload {
    W1("1 x 1 KiB", 1, 1024),
    W16("16 x 1 KiB", 16, 1024),
    W256("256 x 1 KiB", 256, 1024),
    W2048("2,048 x 1 KiB", 2048, 1024),
    LARGE("16 x 64 KiB", 16, 64 * 1024),
    UNTYPED("256 x an order's bytes", 256, Orders.orderBytes()),
    TYPED("256 x a typed order", 256, Orders.orderBytes()),
    THREE_JVMS("256 x 1 KiB, three JVMs", 256, 1024),
    FIVE_VOTERS("256 x 1 KiB, five voters", 256, 1024),
    FOLLOWER_W1("1 x 1 KiB, at a follower", 1, 1024),
    FOLLOWER("256 x 1 KiB, at a follower", 256, 1024),
    MOUNT("256 x 1 KiB, a mount, three JVMs", 256, 1024),
    BLOCKING_WRITERS("16 blocking writers at a follower", 16, 1024),
    LEADER_WRITERS("64 blocking writers at the leader", 64, 1024),
    BLOCKING_READERS("16 blocking readers at a follower", 16, 0),
    @SerializedName("LOCAL_READS")
    READS("256 local reads", 256, 0),
    /** In older result files, {@code READS} names this row. */
    @SerializedName(value = "LINEARIZABLE_READS", alternate = "READS")
    LINEARIZABLE_READS("256 linearizable reads", 256, 0),
    READ_BESIDE_WRITES("1 linearizable read beside writes", 1, 0),
    FAILOVER("Failover after kill -9", 1, 1024);

    private final String label;
    private final int inFlight;
    private final int payloadBytes;

    Workload(String label, int inFlight, int payloadBytes) {
        this.label = label;
        this.inFlight = inFlight;
        this.payloadBytes = payloadBytes;
    }

    String label() {
        return label;
    }

    int inFlight() {
        return inFlight;
    }

    /** Returns the size of a write, or 0 for reads. */
    int payloadBytes() {
        return payloadBytes;
    }

    /** Returns whether this row measures a rate of writes. */
    boolean isWriteLoad() {
        return payloadBytes > 0 && this != FAILOVER;
    }

    /** Returns whether a system takes part in this row. */
    boolean includes(Product system) {
        return switch (this) {
            case W1, W16, W256, FAILOVER -> true;
            case TYPED -> !system.isPeer() || system == Product.JGROUPS || system == Product.JGROUPS_NODELAY;
            case LINEARIZABLE_READS, READ_BESIDE_WRITES, BLOCKING_READERS -> !system.isPeer();
            default -> system != Product.RATIS && system != Product.JRAFT;
        };
    }

    boolean isLinearizable() {
        return this == LINEARIZABLE_READS || this == READ_BESIDE_WRITES || this == BLOCKING_READERS;
    }

    /** Returns whether each request has a thread that waits in {@code get()}. */
    boolean isBlocking() {
        return this == BLOCKING_WRITERS || this == LEADER_WRITERS || this == BLOCKING_READERS;
    }

    boolean usesMount() {
        return this == MOUNT || isBlocking();
    }

    boolean isAtFollower() {
        return this == FOLLOWER || this == FOLLOWER_W1 || this == BLOCKING_WRITERS || this == BLOCKING_READERS;
    }

    int voters() {
        return this == FIVE_VOTERS ? 5 : 3;
    }

    boolean hasJvmPerVoter() {
        return this == THREE_JVMS || this == FAILOVER || usesMount();
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
