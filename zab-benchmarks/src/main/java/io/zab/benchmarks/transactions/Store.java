package io.zab.benchmarks.transactions;

import io.zab.benchmarks.load.Timing;
import java.io.Closeable;

/** A system that is ready for loads, with one round trip between its replicas. */
interface Store extends Closeable {
    /** The data of one row, and its callers. */
    interface Session {
        Result run(Timing timing) throws Exception;

        /** Throws unless the data is consistent, and has exactly the acknowledged transactions. */
        void check() throws Exception;

        void close() throws Exception;
    }

    /** Returns the system's name, and a peer's version. */
    String title();

    /** Loads a row's initial data. */
    Session open(Row row) throws Exception;
}
