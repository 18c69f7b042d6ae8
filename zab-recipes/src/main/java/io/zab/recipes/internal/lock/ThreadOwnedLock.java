package io.zab.recipes.internal.lock;

import io.zab.recipes.Hold;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.internal.client.Wait;
import io.zab.recipes.internal.state.Checks;
import io.zab.recipes.internal.state.Kind;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * The {@link Lock} view of a fenced lock. Each thread has its own hold, so threads queue in the cluster like nodes do.
 */
public final class ThreadOwnedLock implements Lock {
    /** The holds of one node's threads. An entry exists only while its thread owns the lock. */
    public static final class Owners {
        private final Map<Owner, Ownership> all = new ConcurrentHashMap<>();
    }

    private record Owner(Thread thread, Kind kind, String name, int weight) {}

    private static final class Ownership {
        final Hold hold;
        long depth = 1;

        Ownership(Hold hold) {
            this.hold = hold;
        }
    }

    private final LockRequests requests;
    private final int weight;
    private final Owners owners;

    ThreadOwnedLock(LockRequests requests, int weight, Owners owners) {
        this.requests = requests;
        this.weight = weight;
        this.owners = owners;
    }

    @Override
    public void lock() {
        if (!reenter()) {
            own(requests.awaitUninterruptibly(weight, Wait.FOREVER));
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        if (!reenterInterruptibly()) {
            own(requests.awaitInterruptibly(weight, Wait.FOREVER));
        }
    }

    @Override
    public boolean tryLock() {
        return reenter() || own(requests.awaitUninterruptibly(weight, 0));
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return reenterInterruptibly()
                || own(requests.awaitInterruptibly(weight, Checks.nanos(Duration.ofNanos(unit.toNanos(time)))));
    }

    @Override
    public void unlock() {
        Ownership ownership = owners.all.get(owner());
        if (ownership == null) {
            throw new IllegalMonitorStateException("This thread does not own " + label());
        }
        boolean valid = ownership.hold.isValid();
        if (--ownership.depth == 0) {
            owners.all.remove(owner());
            ownership.hold.close();
        }
        if (!valid) {
            throw lost();
        }
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("A fenced lock has no conditions. Use a latch or a watch");
    }

    private boolean reenterInterruptibly() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return reenter();
    }

    private boolean reenter() {
        Ownership ownership = owners.all.get(owner());
        if (ownership == null) {
            return false;
        }
        if (!ownership.hold.isValid()) {
            throw lost();
        }
        ownership.depth++;
        return true;
    }

    private boolean own(Optional<Hold> hold) {
        hold.ifPresent(granted -> owners.all.put(owner(), new Ownership(granted)));
        return hold.isPresent();
    }

    private Owner owner() {
        return new Owner(Thread.currentThread(), requests.kind, requests.name, weight);
    }

    private String label() {
        return requests.kind.named(requests.name);
    }

    private SessionLostException lost() {
        return new SessionLostException(
                "This thread lost " + label() + " while it owned it, so another holder may have run at the same time");
    }
}
