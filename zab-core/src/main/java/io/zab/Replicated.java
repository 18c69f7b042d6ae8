package io.zab;

import io.zab.concurrent.ZabFuture;
import io.zab.runtime.record.MountedRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A record of maps and sets that all nodes share. Its methods are ordinary code: an update runs on the caller's node as one
 * serializable transaction, and the log stores only its effect.
 *
 * {@snippet :
 * record Seats(Map<String, String> guests) {
 *     void book(String seat, String guest) {
 *         if (guests.putIfAbsent(seat, guest) != null) {
 *             throw new IllegalStateException(seat + " is taken");
 *         }
 *     }
 * }
 * }
 *
 * <p>Mount it on each node:
 *
 * {@snippet :
 * var seats = Replicated.of(1, "seats", Seats.class); // id, name
 * ZabNode node = builder.mount(seats.mount()).start();
 * seats.execute(all -> all.book("A1", "ann")).get();
 * }
 *
 * <p>There are two rules:
 *
 * <ul>
 *   <li><b>A function may run more than once</b>, and only one run takes effect. It may read the clock or create a UUID, but
 *       must not act on the outside.
 *   <li><b>Stored types change only by {@link Since}.</b> Methods may change freely.
 * </ul>
 *
 * <p><b>The maps</b> behave like the JDK's with all views, and refuse null. A value that a function changes in place is stored,
 * and a set or map within a value keeps its order. zab never calls a key's {@code equals} or {@code compareTo}. In a sorted
 * component, numbers, strings, times and UUIDs have their natural order, and a record has that of its components. The decimals 1.0
 * and 1.00 are equal there, and a record's key is refused if another key has its number with a different scale.
 * Each read of a key or value runs its constructors, which must therefore accept all that any release has stored.
 *
 * <p>An instance belongs to one start of one node. All methods may be called by any thread, and futures complete as described
 * in {@link ZabNode}.
 *
 * @param <S> the record
 */
public final class Replicated<S extends Record> {
    private final Class<S> type;
    private final MountedRecord<S> record;
    private final Mount<?, ?, ?> mount;

    private Replicated(int id, String name, Class<S> type) {
        this.type = Objects.requireNonNull(type, "type");
        this.record = new MountedRecord<>(Objects.requireNonNull(name, "name"), type);
        this.mount = Mount.ofRecord(id, name, record.version(), record.codec(), record.machine(), record);
    }

    /**
     * Creates a record whose maps are empty. Its version is the highest {@link Since} or {@link Tag#since} in its types.
     *
     * @param id 1 to 255; the same on every node, and never reused for another record or state machine
     * @param name 1 to 64 letters, digits, dots, dashes or underscores; the same on every node
     * @param type a record whose components are each a {@code Map}, {@code SortedMap}, {@code NavigableMap}, {@code Set}, {@code
     *     SortedSet} or {@code NavigableSet}. Keys and values may have the component types of {@link Codec#records}
     * @throws IllegalArgumentException if the id, the name or a component is invalid, if a sorted component's key has no natural
     *     order or one of its own, or if the record's constructor copies or changes a map
     */
    public static <S extends Record> Replicated<S> of(int id, String name, Class<S> type) {
        return new Replicated<>(id, name, type);
    }

    /** Returns the mount to pass to {@link ZabNodeBuilder#mount} or to {@link Backups}. */
    public Mount<?, ?, ?> mount() {
        return mount;
    }

    /** Returns the record's class. */
    public Class<S> type() {
        return type;
    }

    /**
     * Runs a function as one transaction over all maps, with the {@linkplain ZabNodeBuilder#proposeTimeout default deadline}. It
     * sees every update that had completed on any node before this call, and this node's earlier updates. If another node
     * changes a key, a range or a size that it has read, it runs again. Clearing a range is one small write, however many
     * entries that has. A function that changes nothing costs no write to the log.
     *
     * <p>One thread runs all functions of this record, so a function should not block. It cannot start another write, nor call
     * {@link #read}, {@link #readLocal} or {@link #await} of this record. Its maps and their views refuse every use once it has
     * returned, so return a value or a copy. They also do so once its deadline has passed, and its thread is then interrupted. If it
     * still runs 3 s later, the node is {@linkplain ZabNode#health not ready}, and after a minute not live.
     *
     * <p>An update that stores something with {@link Since} waits until that version is active, and later updates overtake it.
     * Cancelling the future withdraws an update that has not been proposed yet. This method does not block, unless the record is
     * at its limit and {@link ZabNodeBuilder#waitForRoom} is set.
     *
     * <p>The future completes once this node has applied the change, or fails with one of these exceptions. Only after the last
     * can anything have changed:
     *
     * <ul>
     *   <li>What the function has thrown, or an {@link IllegalArgumentException} for a value that cannot be stored.
     *   <li>{@link NotAppliedException}, or one of the subclasses that {@link Mount#propose(Object)} lists. The keys and values
     *       that one update writes must together fit {@link ZabNode#payloadBytesMax}.
     *   <li>{@link OutcomeUnknownException}: it may have been applied, or may still be, at most once.
     * </ul>
     *
     * @return a future of the function's result, which stays on this node and needs no codec
     * @throws IllegalStateException if no node has been started with this record
     */
    public <R extends @Nullable Object> CompletableFuture<R> update(Function<? super S, ? extends R> function) {
        return typed(record.update(Objects.requireNonNull(function, "function"), null));
    }

    /** Like {@link #update(Function)}, with its own deadline. */
    public <R extends @Nullable Object> CompletableFuture<R> update(
            Function<? super S, ? extends R> function, Duration deadline) {
        return typed(record.update(
                Objects.requireNonNull(function, "function"), Objects.requireNonNull(deadline, "deadline")));
    }

    /** Like {@link #update(Function)}, for a function without a result. */
    public CompletableFuture<@Nullable Void> execute(Consumer<? super S> action) {
        return update(withoutResult(action));
    }

    /** Like {@link #execute(Consumer)}, with its own deadline. */
    public CompletableFuture<@Nullable Void> execute(Consumer<? super S> action, Duration deadline) {
        return update(withoutResult(action), deadline);
    }

    private Function<S, @Nullable Void> withoutResult(Consumer<? super S> action) {
        Objects.requireNonNull(action, "action");
        return state -> {
            action.accept(state);
            return null;
        };
    }

    /**
     * Reads linearizably, and fails like {@link ZabNode#readBarrier()}.
     *
     * @return a future of a read-only record that never changes, and that any thread may keep. It is no copy, so its cost does not
     *     depend on the size of the maps
     */
    public CompletableFuture<S> read() {
        return record.outsideUpdate(() -> mount.read(_ -> record.view()));
    }

    /**
     * Like {@link #read}, but for this node's current state, which may be stale. Once the node has caught up after its start, it
     * needs no quorum, and its future is complete at once unless the node restores a snapshot. It also returns the state that
     * {@link Backups#load} has read.
     */
    public CompletableFuture<S> readLocal() {
        return mount.isSalvaged()
                ? ZabFuture.completed(record.view())
                : record.outsideUpdate(() -> record.readLocal(() -> mount.readLocal(_ -> record.view())));
    }

    /**
     * Waits until a condition holds. It is tested after a linearizable read, and again whenever something that it has read
     * changes, so it must depend on nothing but the record. It sees the latest state, and can miss one that lasts only briefly.
     * One thread runs all conditions of this record, and one that outlasts its deadline is stopped like an update's function.
     *
     * @param condition returns an empty result to go on waiting
     * @return a future of the first present result. It fails with what the condition throws, with {@link DeadlinePassedException},
     *     or like {@link #read}. Cancelling it ends the wait
     */
    public <R> CompletableFuture<R> await(Function<? super S, Optional<R>> condition, Duration deadline) {
        return typed(record.await(
                Objects.requireNonNull(condition, "condition"), Objects.requireNonNull(deadline, "deadline")));
    }

    /**
     * Reports each entry of a map, and then each key's latest value, or an empty one for its removal. A listener that falls behind
     * skips values, but always gets the last. Nothing is reported during the replay at a start, or while the node is out of service.
     *
     * <p>One thread runs all listeners of this record, so one that blocks delays the others. What a listener throws is logged.
     * A watch may be added before the node starts.
     *
     * @param map returns one of the record's maps, or a range of a sorted one. It is called once
     * @return ends the watch, without waiting for a call that has begun. Its {@code close} never throws
     * @throws IllegalArgumentException if {@code map} returns anything else
     */
    @SuppressWarnings("unchecked") // The selected map has these keys and values.
    public <K, V> AutoCloseable watch(
            Function<? super S, ? extends Map<K, V>> map, BiConsumer<? super K, Optional<V>> listener) {
        Objects.requireNonNull(map, "map");
        Objects.requireNonNull(listener, "listener");
        return record.watch(map, (key, value) -> listener.accept((K) key, (Optional<V>) value));
    }

    @SuppressWarnings("unchecked") // The future completes with what the caller's function returned.
    private static <R extends @Nullable Object> CompletableFuture<R> typed(CompletableFuture<@Nullable Object> future) {
        return (CompletableFuture<R>) future;
    }

    @Override
    public String toString() {
        return "record " + mount.id() + " (\"" + mount.name() + "\")";
    }
}
