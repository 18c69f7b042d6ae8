package io.zab.recipes.config;

import io.zab.Codec;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.ZabNode;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A replicated map from keys to small values, with revisions, transactions and watches.
 *
 * <p>Keys are non-empty strings, sorted by {@link String#compareTo}. By convention {@code /} separates their parts;
 * there are no parent nodes. Each write has a <em>revision</em>, which is higher than all earlier ones. Revisions are
 * not consecutive. Reads are linearizable, except {@link #getLocal}. Writes fail like {@link ZabNode#propose}, or with
 * a {@link LimitExceededException}.
 */
public interface ConfigStore {
    /** Reads a key. */
    CompletableFuture<Optional<Entry>> get(String key);

    /** Reads a key from this node's state, which may be stale. Once the node has caught up after its start, it needs no quorum. */
    CompletableFuture<Optional<Entry>> getLocal(String key);

    /**
     * Lists the entries whose keys start with a prefix, in key order. Each page is a consistent view; two pages are
     * not.
     *
     * @param prefix empty for all keys
     * @param afterKey empty for the first page, else the last key of the previous page
     * @param max 1 to {@value Limits#PAGE_ENTRIES}
     */
    CompletableFuture<List<Entry>> list(String prefix, String afterKey, int max);

    /**
     * Lists the values of a key's last {@value Limits#KEY_VERSIONS} versions, newest first. A deletion counts as a
     * version but is not listed. A deleted key keeps its history until the deletion leaves the change log.
     */
    CompletableFuture<List<Entry>> history(String key);

    /**
     * Writes a key, and completes with the new revision. The key is permanent, unless this process has an open {@linkplain
     * #register registration} of it, which then gets the value.
     */
    CompletableFuture<Long> put(String key, byte[] value);

    /** Deletes a key. Completes with false if it did not exist. */
    CompletableFuture<Boolean> delete(String key);

    /**
     * Writes a key only if it has the given revision, and completes with whether it did.
     *
     * @param revision 0 to require that the key does not exist
     */
    CompletableFuture<Boolean> compareAndSet(String key, long revision, byte[] value);

    /**
     * Writes an earlier value of a key as a new, permanent revision.
     *
     * @param toRevision a revision from {@link #history}
     * @param expectedRevision the key's current revision; 0 if it is deleted
     * @return completes with false if the key has another revision. Fails with a {@link NotAppliedException} if {@code
     *     toRevision} is not in the history, or if this process has registered the key
     */
    CompletableFuture<Boolean> rollback(String key, long toRevision, long expectedRevision);

    /** Starts a transaction. */
    Txn txn();

    /**
     * Watches a prefix. The watcher first gets {@link Watcher#onReset} with the current entries, which include every
     * write completed before this call, and then all later changes.
     *
     * @param prefix empty for all keys
     * @throws NodeClosedException if the node is closed
     */
    Watch watch(String prefix, Watcher watcher);

    /**
     * Watches a prefix from a known revision on. If the change log no longer reaches back that far, the cluster has not
     * reached that revision, or a restore from a backup has lost it, the watcher gets {@link Watcher#onReset} instead.
     *
     * @param afterRevision the last revision that the watcher has seen, such as an earlier {@link Watch#revision()}
     * @throws NodeClosedException if the node is closed
     */
    Watch watch(String prefix, long afterRevision, Watcher watcher);

    /**
     * Keeps an ephemeral key in the store while this node is alive, for service discovery. The key is deleted when the
     * node's session ends, and written again in each new session. If another process puts a value, the registration
     * keeps that value and makes it ephemeral. If another session takes the key, it returns once the key is absent.
     *
     * <p>The last write of a key decides which session owns it. An ordinary {@code put} makes the key permanent, unless
     * this process has registered it: a {@code put}, {@code compareAndSet} or transaction then changes the registered
     * value, and a {@code rollback} is refused. If another process makes a registered key permanent, such as an
     * operator with {@code zab config put}, the open registration writes that value again as ephemeral. Watchers see
     * both revisions. The key stays permanent if the registration ends before it has seen the change.
     *
     * <p>A new session keeps such an edit only if it replaced the registration's own value. So a returning service
     * overwrites what a monitor wrote after its key had ended. A client, or a node that returns by snapshot, finds the
     * edit in the key's history, and writes its own value if that no longer reaches back.
     *
     * @throws IllegalArgumentException if the key is empty
     * @throws LimitExceededException if the key or the value is too large
     * @throws NodeClosedException if the node is closed
     */
    Registration register(String key, byte[] value);

    /**
     * Returns a live, typed value over one key. The call contacts no other node.
     *
     * @param codec one of {@link TextCodecs} if operators write the value with the command line
     * @param defaultValue the value while the key does not exist
     * @throws IllegalArgumentException if the key is empty
     * @throws LimitExceededException if the key is too long
     */
    <T> Setting<T> setting(String key, Codec<T> codec, T defaultValue);

    /** Returns a view that encodes and decodes values. Use {@link TextCodecs} if operators read or write them. */
    default <T> TypedConfig<T> as(Codec<T> codec) {
        return new TypedConfig<>(this, codec);
    }
}
