package io.zab.zookeeper.internal.session;

/** Shares linearizable reads among the lease, syncs and handshakes. At most one is in flight. */
public final class Barriers {
    /** Learns of each barrier that has passed, with its start in {@link Host#leaseNanoTime}. */
    interface Listener {
        void onPassed(long startedAt);
    }

    private final Host host;
    private final long deadline;
    private final Listener listener;
    private long started;
    private long startedAt;
    private long passed;
    private long wanted;
    private boolean inFlight;

    Barriers(Host host, long deadline, Listener listener) {
        this.host = host;
        this.deadline = deadline;
        this.listener = listener;
    }

    /** Returns the number of a barrier that starts now or later. */
    public long request() {
        wanted = started + 1;
        startIfWanted();
        return wanted;
    }

    /** Makes sure that a barrier is in flight. */
    void keepRunning() {
        if (!inFlight) {
            request();
        }
    }

    /** Returns the age of the barrier in flight, or 0. */
    long waited() {
        return inFlight ? host.leaseNanoTime() - startedAt : 0;
    }

    public boolean hasPassed(long barrier) {
        return passed >= barrier;
    }

    /** Also called on each tick, which retries a failed barrier. */
    void startIfWanted() {
        if (inFlight || passed >= wanted) {
            return;
        }
        inFlight = true;
        long number = ++started;
        startedAt = host.leaseNanoTime();
        host.readBarrier(deadline, success -> {
            inFlight = false;
            if (success) {
                passed = number;
                listener.onPassed(startedAt);
                startIfWanted();
            }
        });
    }
}
