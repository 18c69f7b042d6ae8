package io.zab.recipes.work;

import io.zab.NodeClosedException;
import io.zab.ZabNode;
import io.zab.recipes.LimitExceededException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A set of long-running work items, such as shards or partitions, that the cluster spreads over its workers.
 *
 * <p>An item has at most one valid owner. Unowned items go, heaviest first, to the worker with the lowest resulting
 * load per capacity. A worker's load is the weight of its items plus its {@linkplain Worker#reportLoad reported load}.
 * When a worker fails, only its items move. An owned item moves only from a worker more than 10% above the mean, only
 * if that improves the balance, and only after its owner has stopped it. At most 16 such moves run at once.
 *
 * <p>No move for balance begins while a worker is suspected or draining. A change of the leader moves nothing, unless
 * {@link WorkOptions#leaderReserve} upsets the balance.
 */
public interface WorkGroup {
    /**
     * Adds an item, or changes its weight. It is safe to repeat.
     *
     * @param weight 1 to 1,000,000, in the same unit as reported load
     * @return fails with {@link LimitExceededException} if the group is full, or like {@link ZabNode#propose}
     */
    CompletableFuture<Void> put(String item, int weight);

    /** Removes an item, if it exists. Its owner stops it afterwards. It is safe to repeat. */
    CompletableFuture<Void> remove(String item);

    /** Reads all items and their owners linearizably, in item order. */
    CompletableFuture<List<Assignment>> assignment();

    /**
     * Adds a worker on this node. After a lost session it joins again by itself.
     *
     * @param capacity 1 to 1,000,000; its share relative to the other workers, not a limit
     * @throws IllegalArgumentException if the capacity is out of range, or the options have a grace period
     * @throws NodeClosedException if the node is closed
     */
    Worker join(int capacity, WorkHandler handler);

    /**
     * Adds a worker with a name that survives restarts, such as that of its host or pod. It gets back the items that the
     * last worker with this name left behind. During the {@linkplain WorkOptions#gracePeriod(Duration) grace period} no
     * other worker gets them.
     *
     * <p>While an earlier worker with this name is in the group, the new one stands by without items.
     *
     * @throws IllegalArgumentException if the name is empty or the capacity is out of range
     * @throws NodeClosedException if the node is closed
     */
    Worker join(String name, int capacity, WorkHandler handler);

    /**
     * Stops waiting for a named worker, so that its items go to the others without a grace period. Any node may call it,
     * before or after that worker leaves. It stops no worker, and has no effect on a later join. It is safe to repeat.
     */
    CompletableFuture<Void> retire(String name);
}
