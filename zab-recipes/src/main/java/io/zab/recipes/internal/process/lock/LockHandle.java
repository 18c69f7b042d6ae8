package io.zab.recipes.internal.process.lock;

import io.zab.recipes.Hold;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.lock.FencedLock;
import io.zab.recipes.lock.FencedReadWriteLock;
import io.zab.recipes.lock.Holder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

/** A lock, or one side of a read-write lock: requests of a fixed weight. */
public final class LockHandle implements FencedLock {
    private final LockRequests requests;
    private final int weight;
    private final ThreadOwnedLock.Owners owners;

    public LockHandle(LockRequests requests, int weight, ThreadOwnedLock.Owners owners) {
        this.requests = requests;
        this.weight = weight;
        this.owners = owners;
    }

    /** A writer asks for the whole capacity, which no number of readers can use up. */
    public static FencedReadWriteLock readWrite(
            RecipeProcess process, LocalLocks shared, String name, ThreadOwnedLock.Owners owners) {
        LockRequests requests = new LockRequests(process, shared, Kind.READ_WRITE_LOCK, name, Integer.MAX_VALUE);
        return new ReadWrite(new LockHandle(requests, 1, owners), new LockHandle(requests, Integer.MAX_VALUE, owners));
    }

    private record ReadWrite(FencedLock read, FencedLock write) implements FencedReadWriteLock {
        @Override
        public CompletableFuture<List<Holder>> holders() {
            return write.holders();
        }

        @Override
        public CompletableFuture<Boolean> forceRelease(long token) {
            return write.forceRelease(token);
        }
    }

    @Override
    public CompletableFuture<Hold> acquire() {
        return requests.acquire(weight);
    }

    @Override
    public CompletableFuture<Optional<Hold>> tryAcquire(Duration wait) {
        return requests.tryAcquire(weight, wait);
    }

    @Override
    public Hold acquireBlocking() throws InterruptedException {
        return requests.acquireBlocking(weight);
    }

    @Override
    public Lock asLock() {
        return new ThreadOwnedLock(requests, weight, owners);
    }

    @Override
    public FencedLock withMaxHoldTime(Duration time) {
        return new LockHandle(requests.withMaxHoldTime(time), weight, owners);
    }

    @Override
    public CompletableFuture<List<Holder>> holders() {
        return requests.holders();
    }

    @Override
    public CompletableFuture<Boolean> forceRelease(long token) {
        return requests.forceRelease(token);
    }

    @Override
    public CompletableFuture<Boolean> forceReleaseNow(long token) {
        return requests.forceReleaseNow(token);
    }
}
