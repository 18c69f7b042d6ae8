package io.zab.benchmarks.replication;

import java.util.Locale;

/** The measurements of the {@code scale} command. */
enum ScaleRow {
    THROUGHPUT,
    LONE,
    RANDOM,
    IDLE,
    FAILOVER;

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
