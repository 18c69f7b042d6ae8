package io.zab.recipes.lock;

import io.zab.ZabNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A lock, semaphore or election whose holds any node can list and end. Both sides of a read-write lock cover all its
 * holds, and a semaphore's number of permits does not matter here.
 */
public interface Revocable {
    /** Reads the current holds linearizably, lowest token first. They include the ended hold of an HTTP client that may still rely on it. */
    CompletableFuture<List<Holder>> holders();

    /**
     * Ends the hold with this token, without its holder's consent. Shared holds that have the same token end together.
     * No later hold has that token, so a repeated call never ends the next holder's.
     *
     * <p>The hold is lost as soon as its node learns of the call. The resource passes on when the holder closes the hold,
     * or a second later. If that node does not answer, the cluster waits until its lease must have run out. So the next
     * hold is never valid together with this one. The holder's code may still be running, so check the token.
     *
     * <p>An HTTP client may rely on its lock for a ttl. So its ended hold <em>lingers</em>: it stays in {@link #holders},
     * and keeps the lock taken for 1.25 ttl. A call for a lingering hold completes with true, and does not change that time.
     *
     * @return completes with true when the hold has ended, or with false if no hold has this token. Fails like {@link
     *     ZabNode#propose}
     */
    CompletableFuture<Boolean> forceRelease(long token);

    /**
     * Like {@link #forceRelease}, but the hold does not linger. <b>An HTTP client that still runs may then work beside the
     * next holder</b>, so stop that client first. Only the holds of a {@link FencedLock} can linger, so for the other
     * recipes both methods do the same.
     */
    default CompletableFuture<Boolean> forceReleaseNow(long token) {
        return forceRelease(token);
    }
}
