package io.zab.benchmarks.zookeeper;

import java.util.Locale;

/** A system that serves ZooKeeper's protocol. */
enum Product {
    ZAB("zab"),
    ZOOKEEPER("ZooKeeper"),
    ZOOKEEPER_TUNED("ZooKeeper, tuned");

    private final String label;

    Product(String label) {
        this.label = label;
    }

    String label() {
        return label;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
