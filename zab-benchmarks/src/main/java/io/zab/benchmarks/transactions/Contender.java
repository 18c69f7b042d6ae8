package io.zab.benchmarks.transactions;

import java.util.Locale;

/** The systems of the {@code transactions} command. */
enum Contender {
    RECORD,
    MACHINE,
    POSTGRESQL,
    ETCD;

    boolean isZab() {
        return this == RECORD || this == MACHINE;
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
