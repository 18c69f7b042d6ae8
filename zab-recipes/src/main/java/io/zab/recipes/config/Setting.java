package io.zab.recipes.config;

import io.zab.NodeClosedException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A live, typed value over one configuration key. It is thread-safe and needs no closing, so keep it in a field.
 *
 * <pre>{@code
 * Setting<Integer> limit = zab.config().setting("limit", TextCodecs.integers(), 100);
 * boolean allowed = requests < limit.get();
 * }</pre>
 *
 * <p>While the key does not exist, the setting has its default. A value that cannot be decoded is logged, and the last
 * good one stays in effect. A node that starts later finds that value in the key's {@linkplain ConfigStore#history
 * history}.
 *
 * @param <T> the type of the value, which should be immutable because all callers share it
 */
public interface Setting<T> extends Supplier<T> {
    /**
     * Returns the value as this node has applied it, which includes this node's completed writes. On a node that is cut
     * off or closed, it may be stale.
     *
     * <p>The first call waits for a linearizable read, at most for the propose timeout. If that fails, a node that has
     * caught up since its start uses the value that it has, and any other throws. No setting of this process then waits
     * until the cluster answers again. Once a call has returned, later ones never wait for another node.
     *
     * @throws IllegalStateException if the node has not been started
     * @throws IllegalArgumentException on a client whose token does not permit the key
     * @throws io.zab.NotAppliedException if this process has not learned yet whether the key exists, as when it starts
     *     without a quorum. Let it fail the request or the start, or call again
     */
    @Override
    T get();

    /** Returns why the key's current value cannot be decoded, or empty if it can. It waits like {@link #get()}. */
    Optional<Exception> error();

    /**
     * Calls a listener with the current value, once this node has reached a quorum, and then with each different value.
     * The calls run on the callback executor, in order and one at a time. An exception from the listener is logged.
     *
     * @return a watch whose {@code close()} removes the listener
     * @throws NodeClosedException if the node is closed
     */
    Watch onChange(Consumer<? super T> listener);
}
