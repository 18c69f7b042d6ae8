package io.zab.benchmarks.transactions;

import io.zab.Mount;

/** A client that calls the node in its own process. */
interface ZabClient<S extends Record, T> extends Client<S, T> {
    Mount<?, ?, ?> mount();

    /** Writes the initial data. It is called on one node. */
    default void fill() throws Exception {}

    /** Called on every node, once the initial data is written. */
    default void begin() throws Exception {}

    @Override
    default void close() {}
}
