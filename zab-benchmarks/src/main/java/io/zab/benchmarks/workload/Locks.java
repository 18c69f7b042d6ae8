package io.zab.benchmarks.workload;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.LockService;
import io.zab.benchmarks.load.Load;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Lock and unlock, with one thread per client. Fails if two clients hold one lock at once. */
public final class Locks {
    /** An empty critical section would hide most overlaps, so the first holds of a shared lock last a while. */
    private static final int SLOW_HOLDS = 48;

    private static final int SLOW_HOLD_MILLIS = 2;

    private Locks() {}

    /** Measures one client. It uses the nodes in turn, because a leader answers sooner than a follower. */
    public static Sample uncontended(LockService cluster, Timing timing) throws Exception {
        List<Cluster.Mutex> handles = IntStream.range(0, Cluster.NODES)
                .mapToObj(node -> cluster.mutex(node, "lock"))
                .toList();
        AtomicInteger turn = new AtomicInteger();
        return Load.blocking(1, timing, _ -> {
            Cluster.Mutex mutex = handles.get(turn.getAndIncrement() % Cluster.NODES);
            mutex.lock();
            mutex.unlock();
        });
    }

    /** Measures one client at a follower. */
    public static Sample atFollower(LockService cluster, Timing timing) throws Exception {
        Cluster.Mutex mutex = cluster.mutex(1, "lock");
        return Load.blocking(1, timing, _ -> {
            mutex.lock();
            mutex.unlock();
        });
    }

    /** Measures clients that contend for one lock. */
    public static Sample contended(LockService cluster, int clients, Timing timing) throws Exception {
        return contended(handles(cluster, clients, _ -> "lock"), timing);
    }

    /** Measures one client for each of these handles of one lock. */
    public static Sample contended(List<Cluster.Mutex> handles, Timing timing) throws Exception {
        AtomicInteger holders = new AtomicInteger();
        AtomicLong holds = new AtomicLong();
        return Load.blocking(handles.size(), timing, client -> {
            handles.get(client).lock();
            if (holders.incrementAndGet() != 1) {
                throw new IllegalStateException("Two clients held the lock at once");
            }
            if (holds.incrementAndGet() <= SLOW_HOLDS) {
                Thread.sleep(SLOW_HOLD_MILLIS);
            }
            holders.decrementAndGet();
            handles.get(client).unlock();
        });
    }

    /** Measures clients that each have their own lock. */
    public static Sample independent(LockService cluster, int clients, Timing timing) throws Exception {
        List<Cluster.Mutex> handles = handles(cluster, clients, client -> "lock-" + client);
        return Load.blocking(clients, timing, client -> {
            handles.get(client).lock();
            handles.get(client).unlock();
        });
    }

    private static List<Cluster.Mutex> handles(LockService cluster, int clients, IntFunction<String> name) {
        return IntStream.range(0, clients)
                .mapToObj(client -> cluster.mutex(client % Cluster.NODES, name.apply(client)))
                .toList();
    }
}
