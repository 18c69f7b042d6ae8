package io.zab.benchmarks.transactions;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.load.EmptySampleException;
import io.zab.benchmarks.load.Load;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.transactions.workloads.Workload;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** The threads of one process that run a workload's transactions, and count the acknowledged ones for its check. */
final class Callers<S extends Record, T> {
    private final Workload<S, T> workload;
    private final Client<S, T> client;
    private final AtomicLongArray counters;

    Callers(Workload<S, T> workload, Client<S, T> client) {
        this.workload = workload;
        this.client = client;
        counters = workload.newCounters();
    }

    /** @param nodeOf gives the node of each caller */
    Result run(int callers, IntUnaryOperator nodeOf, Timing timing) throws Exception {
        LongAdder transactions = new LongAdder();
        long runs = client.runs();
        Sample sample;
        try {
            sample = Load.blocking(callers, timing, caller -> {
                T transaction = workload.next(ThreadLocalRandom.current(), nodeOf.applyAsInt(caller));
                workload.count(transaction, client.execute(caller, transaction), counters);
                transactions.increment();
            });
        } catch (EmptySampleException _) {
            sample = new Sample(0, 0, timing.measured().toNanos());
        }
        return new Result(sample.rate(), sample.p99Nanos() / 1e6, transactions.sum(), client.runs() - runs);
    }

    long[] counters() {
        return IntStream.range(0, counters.length()).mapToLong(counters::get).toArray();
    }

    /** Checks the data against the sums of all processes' counters. */
    void check(long[] sums) throws Exception {
        workload.check(client.state(), sums);
    }

    /** Returns the session of a system whose callers are all in this process. They belong to the nodes in turn. */
    Store.Session asSession(int callersPerNode) {
        return new Store.Session() {
            @Override
            public Result run(Timing timing) throws Exception {
                return Callers.this.run(callersPerNode * Cluster.NODES, caller -> caller % Cluster.NODES, timing);
            }

            @Override
            public void check() throws Exception {
                Callers.this.check(counters());
            }

            @Override
            public void close() throws Exception {
                client.close();
            }
        };
    }
}
