package io.zab.benchmarks.transactions;

/** One process's access to the data of one workload in one system. */
interface Client<S extends Record, T> {
    /** Runs a transaction until it commits, and returns its result. Each caller, from 0, is one thread. */
    long execute(int caller, T transaction) throws Exception;

    /** Returns how often a transaction has begun, including its retries. */
    long runs();

    /** Returns all data, with every acknowledged transaction. */
    S state() throws Exception;

    void close() throws Exception;
}
