package io.zab.benchmarks.workload;

import io.zab.PeerId;
import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.CuratorCluster;
import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Waits;
import java.nio.file.Path;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The time from {@code kill -9} of a lock's holder until a waiter has the lock. The holder is a child process; the
 * waiter and all other servers run in this process. Fails if the waiter gets the lock before the kill.
 */
public final class Kills {
    /** Leaves time for the waiter's request to be committed. */
    private static final int PAUSE_MILLIS_MIN = 500;

    /** A Curator client pings every third of its session. The kill falls at a random point of that period. */
    private static final int PAUSE_MILLIS_SPREAD = 1_333;

    /** Lets the new JVMs finish starting, so that the kill hits a running cluster. */
    private static final int STARTUP_MILLIS = 5_000;

    private Kills() {}

    /** Kills a zab node that uses fast release, and that is the cluster's leader or a follower. */
    public static Sample zab(Path directory, boolean holderLeads) throws Exception {
        String peers = ZabMember.freePeers();
        int leader = holderLeads ? HolderProcess.ZAB_ID : 1;
        try (ZabMember other = new ZabMember(1, peers, directory, HolderProcess.FAST_RELEASE);
                ZabMember waiter = new ZabMember(2, peers, directory, HolderProcess.FAST_RELEASE);
                HolderProcess holder = HolderProcess.zab(peers, directory, leader)) {
            holder.awaitHeld();
            other.yieldTo(PeerId.of(leader));
            waiter.yieldTo(PeerId.of(leader));
            waiter.awaitSession();
            Thread.sleep(STARTUP_MILLIS);
            return measure(holder, waiter.mutex(HolderProcess.LOCK), () -> {
                PeerId actual = other.node().status().leader();
                if (!PeerId.of(leader).equals(actual)) {
                    throw new IllegalStateException("The leader is " + actual + " instead of " + leader);
                }
            });
        }
    }

    /** Kills a Curator client. All ZooKeeper servers keep running. */
    public static Sample curator(Path directory) throws Exception {
        try (CuratorCluster cluster = CuratorCluster.start(directory);
                HolderProcess holder = HolderProcess.curator(cluster.address(0))) {
            holder.awaitHeld();
            return measure(holder, cluster.mutex(1, HolderProcess.LOCK), () -> {});
        }
    }

    private static Sample measure(HolderProcess holder, Cluster.Mutex waiter, Runnable checkBeforeKill)
            throws Exception {
        Future<Long> acquiredAt = Waits.inThread("waiter", () -> {
            waiter.lock();
            long now = System.nanoTime();
            waiter.unlock();
            return now;
        });
        try {
            Thread.sleep(PAUSE_MILLIS_MIN + ThreadLocalRandom.current().nextInt(PAUSE_MILLIS_SPREAD));
            checkBeforeKill.run();
            long killedAt = System.nanoTime();
            holder.kill();
            long nanos = Waits.get(acquiredAt) - killedAt;
            if (nanos <= 0) {
                throw new IllegalStateException("The waiter got the lock before its holder was killed");
            }
            return Sample.once(nanos);
        } finally {
            acquiredAt.cancel(true);
        }
    }
}
