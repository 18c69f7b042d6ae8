package io.zab.recipes.internal.process.lock;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.DeadlinePassedException;
import io.zab.OverloadedException;
import io.zab.concurrent.Waiting;
import io.zab.recipes.Hold;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.process.BlockingCalls;
import io.zab.recipes.internal.process.UpgradeHeldException;
import io.zab.recipes.internal.process.Wait;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Lock} view of a fenced lock. Each thread has its own hold, so threads queue in the cluster like nodes do.
 */
public final class ThreadOwnedLock implements Lock {
    private static final long RETRY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The holds of one process's threads. An entry exists only while its thread owns the lock. */
    public static final class Owners {
        private final Map<Owner, Ownership> all = new ConcurrentHashMap<>();
    }

    private record Owner(Thread thread, Kind kind, String name) {}

    private static final class Ownership {
        final Hold hold;
        /** Tells the two sides of a read-write lock apart. A thread can own only one of them. */
        final int weight;

        long depth = 1;

        Ownership(Hold hold, int weight) {
            this.hold = hold;
            this.weight = weight;
        }
    }

    /** Makes one request and waits for it. */
    private interface Attempt<E extends Exception> {
        Optional<Hold> run(long waitNanos) throws E;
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
        acquire(Wait.FOREVER, this::attemptUninterruptibly);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        acquireInterruptibly(Wait.FOREVER);
    }

    @Override
    public boolean tryLock() {
        return acquire(0, this::attemptUninterruptibly);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return acquireInterruptibly(Checks.nanos(Duration.ofNanos(unit.toNanos(time))));
    }

    private Optional<Hold> attemptUninterruptibly(long waitNanos) {
        return BlockingCalls.join(requests.requestPromptly(weight, waitNanos));
    }

    private boolean acquireInterruptibly(long waitNanos) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return acquire(waitNanos, left -> BlockingCalls.call(() -> requests.requestPromptly(weight, left)));
    }

    /**
     * To a caller of {@link Lock}, an outage, overload or held upgrade only means that the lock is not available, so the wait
     * continues.
     */
    private <E extends Exception> boolean acquire(long waitNanos, Attempt<E> attempt) throws E {
        Ownership ownership = owners.all.get(owner());
        if (ownership != null) {
            return reenter(ownership, waitNanos);
        }
        long start = System.nanoTime();
        long left = waitNanos;
        boolean warnedOfUpgrade = false;
        do {
            try {
                Optional<Hold> hold = attempt.run(left);
                hold.ifPresent(granted -> owners.all.put(owner(), new Ownership(granted, weight)));
                return hold.isPresent();
            } catch (SessionLostException | DeadlinePassedException e) {
                LOG.warn("A thread could not get {} yet: {}", this, e.getMessage());
            } catch (OverloadedException _) {
                pause(Math.min(left, RETRY_PAUSE_NANOS));
            } catch (UpgradeHeldException e) {
                if (!warnedOfUpgrade) {
                    LOG.warn("A thread could not get {} yet: {}", this, e.getMessage());
                }
                warnedOfUpgrade = true;
                pause(Math.min(left, RETRY_PAUSE_NANOS));
            }
            left = waitNanos == Wait.FOREVER ? waitNanos : waitNanos - (System.nanoTime() - start);
        } while (left > 0);
        return false;
    }

    private static void pause(long nanos) {
        Waiting.uninterruptibly(System.nanoTime() + Math.max(0, nanos), left -> {
            TimeUnit.NANOSECONDS.sleep(left);
            return true;
        });
    }

    private boolean reenter(Ownership ownership, long waitNanos) {
        if (!ownership.hold.isValid()) {
            throw lost();
        }
        if (ownership.weight == weight) {
            ownership.depth++;
            return true;
        }
        if (waitNanos == Wait.FOREVER) {
            throw new IllegalMonitorStateException("This thread owns the other side of " + this
                    + ", so it would wait for itself for ever. Unlock that side first");
        }
        return false;
    }

    @Override
    public void unlock() {
        Ownership ownership = owners.all.get(owner());
        if (ownership == null || ownership.weight != weight) {
            throw new IllegalMonitorStateException("This thread does not own " + this);
        }
        boolean valid = ownership.hold.isValid();
        if (--ownership.depth == 0) {
            owners.all.remove(owner());
            awaitRelease(ownership.hold.release());
        }
        if (!valid) {
            throw lost();
        }
    }

    /** If the wait runs out, the node keeps retrying the release. If the session ends, that frees the lock too. */
    private void awaitRelease(CompletableFuture<Void> released) {
        long until = System.nanoTime() + Checks.nanos(requests.proposeTimeout());
        Waiting.uninterruptibly(until, left -> {
            try {
                released.get(left, TimeUnit.NANOSECONDS);
                return true;
            } catch (ExecutionException | TimeoutException _) {
                return false;
            }
        });
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("A fenced lock has no conditions. Use a latch or a watch");
    }

    private Owner owner() {
        return new Owner(Thread.currentThread(), requests.kind, requests.name);
    }

    private SessionLostException lost() {
        return new SessionLostException(
                "This thread lost " + this + " while it owned it, so another holder may have run at the same time");
    }

    /** Two views are equal if they share their owners. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ThreadOwnedLock view
                && owners.equals(view.owners)
                && requests.kind == view.requests.kind
                && requests.name.equals(view.requests.name)
                && weight == view.weight;
    }

    @Override
    public int hashCode() {
        return Objects.hash(requests.name, weight);
    }

    @Override
    public String toString() {
        return requests.kind.named(requests.name);
    }
}
