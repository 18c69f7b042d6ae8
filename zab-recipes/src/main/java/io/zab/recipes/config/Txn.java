package io.zab.recipes.config;

import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.Limits;
import io.zab.recipes.SessionLostException;
import java.util.concurrent.CompletableFuture;

/**
 * Conditions and writes that take effect together, in one revision. If a condition fails, nothing changes.
 *
 * <p>Conditions see the state before the transaction. If it writes a key twice, the last write counts. It may have
 * {@value Limits#TXN_OPERATIONS} operations, and must fit the node's {@code payloadBytesMax}. Not thread-safe.
 */
public interface Txn {
    /** Requires that the key has this revision; 0 requires that it does not exist. */
    Txn ifRevision(String key, long revision);

    /** Requires that the key does not exist. */
    Txn ifAbsent(String key);

    /**
     * Requires that the hold has not been released and has not passed to another holder.
     *
     * @throws IllegalArgumentException if the hold does not come from the same {@link Coordination}
     */
    Txn ifHeld(Hold hold);

    /** Writes a key like {@link ConfigStore#put}. */
    Txn put(String key, byte[] value);

    /** Writes a key that is deleted when this node's current session ends. It is not written again after that. */
    Txn putEphemeral(String key, byte[] value);

    /** Deletes a key, if it exists. */
    Txn delete(String key);

    /**
     * Proposes the transaction. One with an ephemeral write first waits for a session, so later calls may overtake it.
     *
     * @return completes with the result. Fails like {@link ConfigStore#put}; with an ephemeral write also with {@link
     *     SessionLostException}, in which case nothing was written
     */
    CompletableFuture<TxnResult> commit();
}
