package io.zab.runtime;

import io.zab.Reason;
import io.zab.concurrent.Waiting;
import io.zab.protocol.peer.Peer;
import io.zab.runtime.support.StopSignal;
import io.zab.storage.Store;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Follows whether the voters accept the id that an observer chose at random. It does nothing for a configured id, which
 * only an operator can change. Thread-safe.
 */
final class ObserverIdCheck {
    private static final long FIRST_HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final boolean random;
    private final StopSignal stop;
    private final CountDownLatch answered = new CountDownLatch(1);
    private volatile boolean refused;

    ObserverIdCheck(boolean random, StopSignal stop) {
        this.random = random;
        this.stop = stop;
    }

    void onLinkUp() {
        answered.countDown();
    }

    void onRefused() {
        refused = true;
        answered.countDown();
    }

    /** Waits for the first handshake, and returns whether the node must choose another id before it starts. */
    boolean awaitRefusal() {
        if (random) {
            Waiting.uninterruptibly(
                    System.nanoTime() + FIRST_HANDSHAKE_NANOS, left -> answered.await(left, TimeUnit.NANOSECONDS));
        }
        return random && refused;
    }

    /**
     * Gives the closed directory of a superseded observer another id. The next start cannot be relied on for that,
     * because the voters may again answer only after it.
     */
    static void replaceIfSuperseded(NodeConfig config, Store store, StopSignal stop) {
        StopSignal.Stop stopped = stop.get();
        if (config.idIsRandom() && stopped != null && stopped.reason() == Reason.SUPERSEDED) {
            Stores.withNewId(config, store);
        }
    }

    /**
     * Stops a running node after a refusal, because its threads, mounts and requests already carry the id. Of two
     * processes with one id, the one that follows the leader keeps it. Protocol thread.
     */
    void stopUnlessFollowing(Peer peer) {
        if (random && !peer.status().established()) {
            stop.stop(
                    Reason.SUPERSEDED,
                    "another node has the id that this observer chose at random. Start it again, and it chooses another",
                    null);
        }
    }
}
