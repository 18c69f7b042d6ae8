package io.zab.benchmarks.zookeeper;

import java.util.Locale;

/** A value of {@code --rows}, in the order of measurement. */
enum Row {
    W1,
    W16,
    W256,
    READS,
    MIXED,
    LOCK,
    WATCHERS,
    IDLE,
    FAILOVER,
    SNAPSHOT,
    HEAP,
    RESTART;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
