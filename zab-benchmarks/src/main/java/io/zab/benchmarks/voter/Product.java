package io.zab.benchmarks.voter;

import io.zab.transport.netty.NettyTransport;
import java.util.Locale;

/** The systems under test. */
public enum Product {
    ZAB("zab"),
    ZOOKEEPER("ZooKeeper"),
    JGROUPS("JGroups-raft");

    private final String label;

    Product(String label) {
        this.label = label;
    }

    /** Returns the name for tables and charts. */
    public String label() {
        return label;
    }

    /** Returns whether this is one of the systems that zab is compared with. */
    public boolean isPeer() {
        return this == ZOOKEEPER || this == JGROUPS;
    }

    /** Starts the voter with this index, from 0. */
    Voter start(int index, Layout layout) throws Exception {
        return switch (this) {
            case ZAB -> new ZabVoter(index, layout, NettyTransport.plaintext());
            case ZOOKEEPER -> new ZooKeeperVoter(index, layout);
            case JGROUPS -> new JGroupsVoter(index, layout);
        };
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
