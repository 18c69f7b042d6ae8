package io.zab.recipes.internal.process.lock;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.concurrent.ZabFuture;
import io.zab.recipes.Hold;
import io.zab.recipes.Limits;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.Acquire;
import io.zab.recipes.internal.format.command.LockCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.BlockingCalls;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.Scheduler;
import io.zab.recipes.internal.process.SessionHold;
import io.zab.recipes.internal.process.Wait;
import io.zab.recipes.lock.FencedSemaphore;
import io.zab.recipes.lock.Holder;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Creates the requests for one lock, semaphore or election. Any thread. */
public final class LockRequests implements FencedSemaphore {
    /** How long the code that uses a revoked or expired hold has to stop, before the node releases the hold for it. */
    private static final long STOP_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a hold may stay unused after its request was given up, before the node warns. */
    private static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(5);

    final RecipeProcess process;

    final Kind kind;
    final String name;
    final LocalLocks shared;
    private final int capacity;
    private final @Nullable Duration maxHoldTime;
    private final byte @Nullable [] payload;

    public LockRequests(RecipeProcess process, LocalLocks shared, Kind kind, String name, int capacity) {
        this(process, shared, kind, name, capacity, null, null);
    }

    private LockRequests(
            RecipeProcess process,
            LocalLocks shared,
            Kind kind,
            String name,
            int capacity,
            @Nullable Duration maxHoldTime,
            byte @Nullable [] payload) {
        Checks.require(Checks.first(
                Checks.name("name", name), Checks.range("the number of permits", capacity, 1, Integer.MAX_VALUE)));
        this.process = process;

        this.kind = kind;
        this.name = name;
        this.capacity = capacity;
        this.maxHoldTime = maxHoldTime;
        this.payload = payload;
        this.shared = shared;
    }

    @Override
    public LockRequests withMaxHoldTime(Duration time) {
        if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Limits.DELAY) > 0) {
            throw new IllegalArgumentException("The maximum hold time of " + kind.named(name) + " is " + time
                    + ". Use 1 ms to " + Limits.DELAY.toDays() + " days");
        }
        return new LockRequests(process, shared, kind, name, capacity, time, payload);
    }

    /** For elections only. */
    LockRequests withPayload(byte[] published) {
        return new LockRequests(process, shared, kind, name, capacity, maxHoldTime, published);
    }

    @Override
    public CompletableFuture<List<Holder>> holders() {
        return process.query(
                new Query.Holders(kind, name),
                answer -> answer.all(View.Held.class).map(View.Held::holder).toList());
    }

    @Override
    public CompletableFuture<Boolean> forceRelease(long token) {
        return shared.releases().release(kind, name, token);
    }

    @Override
    public CompletableFuture<Boolean> forceReleaseNow(long token) {
        return kind == Kind.LOCK ? shared.releases().releaseNow(name, token) : forceRelease(token);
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
        return process.settings().proposeTimeout();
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
        /** Ends the hold at its maximum time, or releases it after it was ended. */
        private Scheduler.@Nullable Alarm holdAlarm;

        private boolean givenUp;
        private volatile @Nullable String endedBecause;

        Request(int permits, long waitNanos, boolean prompt, Function<Optional<Hold>, T> result) {
            super(LockRequests.this.process, LockRequests.this.name, waitNanos, prompt);
            this.permits = permits;
            this.result = result;
        }

        @Override
        protected byte[] command(ClaimId claim) {
            return payload == null
                    ? Records.encode(new Acquire(claim, kind, name, capacity, permits, queues()))
                    : Records.encode(new LockCommand.Campaign(claim, name, payload));
        }

        @Override
        protected void check() {
            ClaimId claim = claimId();
            long token = process.views().claim(claim).token();
            if (token == 0 || !decide()) {
                return;
            }
            SessionHold granted = new SessionHold(process, lease(), claim, 0, token, waiter -> {
                stopTracking(claim);
                process.claims().forget(this);
                process.claims().withdraw(claim, waiter);
            });
            hold = granted;
            if (maxHoldTime != null) {
                granted.expireAfter(maxHoldTime);
                long until = process.scheduler().now() + maxHoldTime.toNanos();
                holdAlarm = process.scheduler()
                        .at(until, () -> end(granted, "it reached its maximum hold time of " + maxHoldTime));
            }
            shared.releases().track(claim, () -> end(granted, "it was released by force"));
            deliverGrant(() -> handOver(granted));
        }

        private void handOver(SessionHold granted) {
            if (granted.isLive()) {
                offerGrant(result.apply(Optional.of(granted)), granted::close, () -> handOver(granted));
            } else {
                future.completeExceptionally(whyNotDelivered());
                granted.close();
            }
        }

        /** Any code may have read the hold from the complete future, so only a warning is safe. */
        @Override
        protected void onGivenUpAfterGrant() {
            process.runLocked(() -> {
                SessionHold held = hold;
                if (held != null && !givenUp) {
                    givenUp = true;
                    process.scheduler().after(UNUSED_NANOS, () -> warnIfUnused(held));
                }
            });
        }

        private void warnIfUnused(SessionHold held) {
            if (held.isLive() && !held.isUsed()) {
                LOG.warn(
                        "A request for {} was cancelled after its grant, or timed out then, and its hold has been neither"
                                + " used nor released. If no code works under that hold, it blocks other callers until this"
                                + " process ends, or until forceRelease({})."
                                + " With timeouts or cancellation, use withHold instead of acquire",
                        kind.named(name),
                        held.token());
            }
        }

        private RuntimeException whyNotDelivered() {
            if (endedBecause == null && !lease().isValid()) {
                return lostBeforeDelivery();
            }
            return new SessionLostException("The hold of " + kind.named(name)
                    + " was lost before it could be delivered: "
                    + Objects.requireNonNullElse(endedBecause, "it reached its maximum hold time") + ". Try again");
        }

        /** Takes the hold from its holder, while the session continues. */
        private void end(SessionHold held, String because) {
            if (endedBecause == null) {
                endedBecause = because;
                LOG.warn("The hold of {} with token {} is lost: {}", kind.named(name), held.token(), because);
                stopTracking(held.claim());
                held.lose();
                holdAlarm = process.scheduler().after(STOP_NANOS, held::close);
            }
        }

        private void stopTracking(ClaimId claim) {
            shared.releases().untrack(claim);
            if (holdAlarm != null) {
                holdAlarm.cancel();
            }
        }

        /** A granted request disappears only by a forced release, which a snapshot may have skipped. */
        @Override
        protected void onMissing() {
            if (hold == null) {
                super.onMissing();
            } else {
                process.claims().forget(this);
                end(hold, "it was released by force");
            }
        }

        @Override
        protected T timedOut() {
            return result.apply(Optional.empty());
        }

        @Override
        protected void fail(Throwable failure) {
            if (hold != null) {
                stopTracking(hold.claim());
                hold.lose();
            }
            super.fail(failure);
        }
    }
}
