package io.zab.http.internal.recipes;

import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.config.Entry;
import io.zab.recipes.internal.node.console.Operations;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP client's request for a lock, and later its hold.
 *
 * <p>The client may rely on the lock for its ttl, counted from when it sent a request that the node answered with
 * "held". The node answers so only while its own {@link Hold} is valid. Two rules keep the next holder out for that
 * long:
 *
 * <ol>
 *   <li>If the client goes silent, the node keeps the lock for 1.25 ttl. The factor allows for different clock rates.
 *   <li>If the node dies, closes or loses its session, or a release is forced, the hold ends without regard to the client. So the
 *       node first stores the ttl in a <em>marker</em> key, and deletes it only in an orderly release. The cluster
 *       grants the lock to no one until the leader deletes the marker, 1.25 ttl after the hold. Before version 8 of the
 *       recipes it grants at once, so a node that gets the lock and finds a marker waits that long itself.
 * </ol>
 */
final class RemoteLock extends Handle {
    static final String MARKER_PREFIX = Operations.LOCK_MARKERS;

    private final Coordination zab;
    private final OwnershipLog ownership;
    private final Duration ttl;
    private final String marker;
    private final long createdAt = System.nanoTime();

    /** Completes when the lock may be given to the client. */
    private final CompletableFuture<Hold> ready = new CompletableFuture<>();

    private final List<CompletableFuture<Boolean>> polls = new ArrayList<>();
    private volatile @Nullable CompletableFuture<?> request;

    RemoteLock(Coordination zab, OwnershipLog ownership, String name, Duration ttl) {
        super(name, withMargin(ttl));
        this.zab = zab;
        this.ownership = ownership;
        this.ttl = ttl;
        this.marker = MARKER_PREFIX + name;
    }

    private static Duration withMargin(Duration ttl) {
        return ttl.plus(ttl.dividedBy(4));
    }

    Duration ttl() {
        return ttl;
    }

    /** Requests the lock. {@code wait} is null to wait for as long as the client renews. */
    void start(@Nullable Duration wait) {
        CompletableFuture<Hold> granted;
        if (wait == null) {
            granted = zab.lock(name()).acquire();
            request = granted;
        } else {
            CompletableFuture<Optional<Hold>> attempt = zab.lock(name()).tryAcquire(wait);
            request = attempt;
            granted = attempt.thenApply(hold -> hold.orElseThrow(() ->
                    new Rejection(409, "The lock is busy: it was not granted within " + wait.toMillis() + " ms")));
        }
        var _ = granted.thenCompose(hold -> prepare(hold, wait)).whenComplete(this::decide);
    }

    /** Runs to its end even if the client gives up, so that a stale marker delays only one request. */
    private CompletableFuture<Hold> prepare(Hold hold, @Nullable Duration wait) {
        ownership.begin(OwnershipLog.lock(name()), hold);
        var _ = hold.lost().thenRun(() -> close(hold));
        byte[] ttlText = Long.toString(ttl.toMillis()).getBytes(StandardCharsets.UTF_8);
        return zab.config()
                .get(marker)
                .thenCompose(found -> awaitPreviousClient(found, wait))
                .thenCompose(_ ->
                        zab.config().txn().ifHeld(hold).put(marker, ttlText).commit())
                .handle((written, failure) -> {
                    if (failure == null && written.succeeded()) {
                        return hold;
                    }
                    close(hold);
                    throw failure == null
                            ? new Rejection(503, "The node lost the lock before it could hand it over. Try again")
                            : new CompletionException(failure.getCause() == null ? failure : failure.getCause());
                });
    }

    private CompletableFuture<Boolean> awaitPreviousClient(Optional<Entry> found, @Nullable Duration wait) {
        if (found.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        long previousTtl = Long.parseLong(new String(found.get().value(), StandardCharsets.UTF_8));
        Duration delay = withMargin(Duration.ofMillis(previousTtl));
        if (wait != null && delay.plusNanos(System.nanoTime() - createdAt).compareTo(wait) > 0) {
            ready.completeExceptionally(new Rejection(
                    409,
                    "The lock is busy: the node of its last holder has failed, and that holder may use it for another "
                            + delay.toMillis() + " ms"));
            endPolls();
        }
        return new CompletableFuture<Boolean>().completeOnTimeout(true, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void decide(Hold hold, @Nullable Throwable failure) {
        if (failure != null) {
            ready.completeExceptionally(failure);
        } else if (!ready.complete(hold)) {
            var _ = free(hold);
        }
        endPolls();
    }

    private void endPolls() {
        List<CompletableFuture<Boolean>> waiting;
        synchronized (this) {
            waiting = List.copyOf(polls);
            polls.clear();
        }
        waiting.forEach(poll -> poll.complete(true));
    }

    boolean isDecided() {
        return ready.isDone();
    }

    /** Completes when the request is decided or the time has passed. The request does not expire meanwhile. */
    synchronized CompletableFuture<Boolean> awaitDecision(long nanos) {
        if (isDecided()) {
            return CompletableFuture.completedFuture(true);
        }
        keepFor(withMargin(ttl).plusNanos(Math.max(0, nanos)));
        polls.removeIf(CompletableFuture::isDone);
        CompletableFuture<Boolean> poll = new CompletableFuture<>();
        polls.add(poll);
        return poll.completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Extends the deadline, and returns the hold; empty while the client has to wait.
     *
     * @throws RuntimeException if the request has failed or ended, or the hold is lost
     */
    Optional<Hold> renew() {
        if (!keepFor(withMargin(ttl))) {
            throw new Rejection(410, "The lock request has expired or was released");
        }
        if (!isDecided()) {
            return Optional.empty();
        }
        if (ready.isCompletedExceptionally()) {
            end();
        }
        Hold hold = ready.join();
        if (!hold.isValid()) {
            end();
            throw new Rejection(
                    410,
                    "The lock is lost, because it was released by force, or the node lost its session or is closing");
        }
        return Optional.of(hold);
    }

    /** Withdraws the request or releases the lock. Completes when a lock that the client could have used is free. */
    CompletableFuture<?> release() {
        CompletableFuture<?> pending = request;
        if (pending != null) {
            pending.cancel(false);
        }
        boolean held = isDecided() && !ready.isCompletedExceptionally();
        CompletableFuture<?> released = ready.thenCompose(this::free);
        return held ? released : CompletableFuture.completedFuture(true);
    }

    private CompletableFuture<Void> free(Hold hold) {
        return zab.config()
                .txn()
                .ifHeld(hold)
                .delete(marker)
                .commit()
                // A marker that could not be deleted only delays the next client.
                .handle((_, _) -> true)
                .thenCompose(_ -> {
                    ownership.end(hold);
                    return hold.release();
                });
    }

    private void close(Hold hold) {
        ownership.end(hold);
        hold.close();
    }

    @Override
    void expire() {
        var _ = release();
    }
}
