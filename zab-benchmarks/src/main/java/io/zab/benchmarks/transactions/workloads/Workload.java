package io.zab.benchmarks.transactions.workloads;

import io.zab.Replicated;
import io.zab.benchmarks.support.Runner;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;

/**
 * A load of transactions on a record of maps. The same methods run on a replicated record, in a state machine, and on the entries
 * that a client has fetched from etcd.
 *
 * @param <S> the record, whose keys and values are numbers, booleans, strings or records of those
 * @param <T> one transaction with all its inputs, which {@code Codec.records} can write
 */
public abstract class Workload<S extends Record, T> {
    private final Class<S> stateType;
    private final Class<T> transactionType;
    private final int counters;

    Workload(Class<S> stateType, Class<T> transactionType, int counters) {
        this.stateType = stateType;
        this.transactionType = transactionType;
        this.counters = counters;
    }

    public final Class<S> stateType() {
        return stateType;
    }

    public final Class<T> transactionType() {
        return transactionType;
    }

    /** Returns the counters that {@link #count} needs. */
    public final AtomicLongArray newCounters() {
        return new AtomicLongArray(counters);
    }

    /** Returns the first state in the JDK's maps. It is the same in every process. */
    public final S initial() {
        S state = empty();
        fill(state);
        return state;
    }

    /** Returns a record of the JDK's maps. */
    public abstract S empty();

    abstract void fill(S state);

    /** Chooses the next transaction of a caller at this node, from 0. */
    public abstract T next(RandomGenerator random, int node);

    public boolean isReadOnly(T transaction) {
        return false;
    }

    /** Runs a transaction, and returns a number that depends on what it has read. */
    public abstract long apply(S state, T transaction);

    /** Adds an acknowledged transaction to the counters. It throws if no state could give this result. */
    public abstract void count(T transaction, long result, AtomicLongArray counters);

    /** Throws unless the state is consistent, and has exactly the transactions that all callers together have counted. */
    public abstract void check(S state, long[] counters);

    /** Starts what observes a node's record during the load, and returns the check of its observations. */
    public Runner.Step observe(Replicated<S> record) {
        return () -> {};
    }

    static <K, V> V get(Map<K, V> map, K key) {
        return Objects.requireNonNull(map.get(key), () -> "There is no entry for " + key);
    }

    static void requireEqual(String what, long found, long expected) {
        if (found != expected) {
            throw new IllegalStateException(what + " is " + found + " instead of " + expected);
        }
    }
}
