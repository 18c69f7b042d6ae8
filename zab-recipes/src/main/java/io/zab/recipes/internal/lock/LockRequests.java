package io.zab.recipes.internal.lock;

import io.zab.concurrent.ZabFuture;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.client.BlockingCalls;
import io.zab.recipes.internal.client.RecipeClient;
import io.zab.recipes.internal.client.SessionHold;
import io.zab.recipes.internal.client.Wait;
import io.zab.recipes.internal.state.Checks;
import io.zab.recipes.internal.state.ClaimId;
import io.zab.recipes.internal.state.Kind;
import io.zab.recipes.internal.state.Refusal;
import io.zab.recipes.lock.FencedSemaphore;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Creates the requests for one lock, semaphore or election. Any thread. */
public final class LockRequests implements FencedSemaphore {
    final RecipeClient client;
    final LockState locks;
    final Kind kind;
    final String name;
    private final int capacity;

    public LockRequests(RecipeClient client, LockState locks, Kind kind, String name, int capacity) {
        Checks.require(Checks.first(
                Checks.name("name", name), Checks.range("the number of permits", capacity, 1, Integer.MAX_VALUE)));
        this.client = client;
        this.locks = locks;
        this.kind = kind;
        this.name = name;
        this.capacity = capacity;
    }

    @Override
    public CompletableFuture<Hold> acquire(int permits) {
        return request(permits, Wait.FOREVER, false, Optional::orElseThrow);
    }

    @Override
    public CompletableFuture<Optional<Hold>> tryAcquire(int permits, Duration wait) {
        return request(permits, Checks.nanos(wait), false, Function.identity());
    }

    @Override
    public Hold acquireBlocking(int permits) throws InterruptedException {
        return BlockingCalls.call(() -> acquire(permits));
    }

    /** Like {@link #tryAcquire}, but even a single attempt gives up if the cluster does not answer. */
    CompletableFuture<Optional<Hold>> requestPromptly(int permits, long waitNanos) {
        return request(permits, waitNanos, true, Function.identity());
    }

    Duration proposeTimeout() {
        return client.settings().proposeTimeout();
    }

    private <T> CompletableFuture<T> request(
            int permits, long waitNanos, boolean prompt, Function<Optional<Hold>, T> result) {
        Refusal refusal = Checks.range("the number of permits", permits, 1, capacity);
        return refusal != null
                ? ZabFuture.failed(refusal.toException())
                : new Request<>(permits, waitNanos, prompt, result).start();
    }

    /** A wait that becomes a hold. It stays tracked while it is held, so that it learns of the session's end. */
    private final class Request<T> extends Wait<T> {
        private final int permits;
        private final Function<Optional<Hold>, T> result;
        private @Nullable SessionHold hold;

        Request(int permits, long waitNanos, boolean prompt, Function<Optional<Hold>, T> result) {
            super(LockRequests.this.client, LockRequests.this.name, waitNanos, prompt);
            this.permits = permits;
            this.result = result;
        }

        @Override
        protected byte[] command(ClaimId claim) {
            return locks.encode(new LockState.Acquire(claim, kind, name, capacity, permits, queues()));
        }

        @Override
        protected void check() {
            ClaimId claim = claimId();
            long token = Objects.requireNonNull(locks.request(claim)).token();
            if (token == 0 || !decide()) {
                return;
            }
            SessionHold granted = new SessionHold(client, lease(), claim, 0, token, waiter -> {
                client.claims().forget(this);
                client.claims().withdraw(claim, waiter);
            });
            hold = granted;
            deliverGrant(() -> {
                if (!granted.isValid()) {
                    future.completeExceptionally(lostBeforeDelivery());
                    granted.close();
                } else if (!future.complete(result.apply(Optional.of(granted)))) {
                    granted.close();
                }
            });
        }

        @Override
        protected T timedOut() {
            return result.apply(Optional.empty());
        }

        @Override
        protected void fail(Throwable failure) {
            if (hold != null) {
                hold.lose();
            }
            super.fail(failure);
        }
    }
}
