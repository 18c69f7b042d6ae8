package io.zab;

import io.zab.codec.Codecs;
import io.zab.concurrent.ZabFuture;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A {@link TypedStateMachine} that shares a node's log and snapshot with other state machines.
 *
 * <pre>{@code
 * var sum = Mount.of(1, "sum", 1, Codec.records(Command.class), new Sum());
 * builder.mount(sum).start();
 * long total = sum.propose(new Command.Add(5)).get();
 * }</pre>
 *
 * <p>A mount, or a higher version of it, becomes <em>active</em> once every voting node has run with it. Until then
 * proposals wait, and a timeout names the nodes that lack it. So a rolling upgrade never sends a node a command that it
 * cannot apply. Connected observers with a lower version also delay it. Activation is permanent: a voter without an active
 * mount, and any node with a lower version of it, stops with {@link Reason#STATE_MACHINE_FAILED} and keeps its data. An
 * observer without the mount {@linkplain ClusterAdmin#incompleteReason() skips it}.
 *
 * <p>A mount belongs to one node. Create a new mount and a new state machine for each start. All methods may be called
 * by any thread, and futures complete as described in {@link ZabNode}.
 *
 * <p>After ten seconds, a node that waits for an activation logs which nodes it is waiting for.
 *
 * <p>A node that is down delays activation if it has never run with the mount. Even if it has, it can delay activation,
 * because the other nodes forget what it ran when they restore a snapshot. In both cases, start it with the new code.
 *
 * <p>A node becomes a voter only if it has all of the leader's mounts, in at least the same versions.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the results
 * @param <S> the type of the state machine
 */
public final class Mount<C, R extends @Nullable Object, S extends TypedStateMachine<C, R>> {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final int APPLICATION_ID_MAX = 255;
    private static final int LIBRARY_ID_MAX = 65_533;
    private static final MountListener NO_LISTENER = new MountListener() {};

    private final int id;
    private final String name;
    private final int version;
    private final Codec<C> codec;
    private final S machine;
    private final MountListener listener;
    private volatile @Nullable MountHost host;

    /** The active versions by mount id, once a salvage uses this mount. */
    private volatile @Nullable IntUnaryOperator salvaged;

    private Mount(int id, String name, int version, Codec<C> codec, S machine, MountListener listener) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "Mount name \"" + name + "\" is invalid. Use 1 to 64 letters, digits, dots, dashes or underscores");
        }
        if (version < 1) {
            throw new IllegalArgumentException(
                    "Mount \"" + name + "\" has version " + version + ". Versions start at 1");
        }
        // zab's own mounts pass each command's version to their host.
        if (version > 1 && id <= APPLICATION_ID_MAX && Codecs.isUnversioned(codec)) {
            throw new IllegalArgumentException("Mount \"" + name + "\" has version " + version
                    + ", but its codec does not say which commands need that version, so older nodes would misread them."
                    + " Pass the third function, since, to Codec.of, as in order -> order.hasCoupon() ? " + version
                    + " : 1, or override Codec.since in your own codec. If no command has changed, return 1");
        }
        this.id = id;
        this.name = name;
        this.version = version;
        this.codec = Codecs.forCommands(Objects.requireNonNull(codec, "codec"));
        this.machine = Objects.requireNonNull(machine, "machine");
        this.listener = Objects.requireNonNull(listener, "listener");
    }

    /**
     * Creates a mount for an application's state machine.
     *
     * @param id 1 to 255; the same on every node, and never reused for another state machine
     * @param name 1 to 64 letters, digits, dots, dashes or underscores; the same on every node
     * @param version at least 1; raise it when you add a command, see {@link Tag#since()}
     * @param codec encodes the commands. A committed command that it cannot decode stops the node, so wrap your own
     *     codec in {@link Codec#checked}
     * @param machine a new, empty state machine
     * @throws IllegalArgumentException if the id, name or version is invalid, or if the version is above 1 and the codec
     *     lacks the third function of {@link Codec#of(Codec.ToBytes, Codec.FromBytes, java.util.function.ToIntFunction)},
     *     or is your own and does not override {@link Codec#since}
     */
    public static <C, R extends @Nullable Object, S extends TypedStateMachine<C, R>> Mount<C, R, S> of(
            int id, String name, int version, Codec<C> codec, S machine) {
        requireId(id, 1, APPLICATION_ID_MAX);
        return new Mount<>(id, name, version, codec, machine, NO_LISTENER);
    }

    /**
     * Creates a mount for a library that needs the node's events and its {@link MountHost}. The other parameters are
     * those of {@link #of}.
     *
     * @param id 1 to 65533; the ids above 255 are reserved for zab's own modules
     * @throws IllegalArgumentException if the id, name or version is invalid
     */
    public static <C, R extends @Nullable Object, S extends TypedStateMachine<C, R>> Mount<C, R, S> withListener(
            int id, String name, int version, Codec<C> codec, S machine, MountListener listener) {
        requireId(id, 1, LIBRARY_ID_MAX);
        return new Mount<>(id, name, version, codec, machine, listener);
    }

    /** Creates the mount of a {@link Replicated}, whose ids are those of an application. */
    static <C, R, S extends TypedStateMachine<C, R>> Mount<C, R, S> ofRecord(
            int id, String name, int version, Codec<C> codec, S machine, MountListener listener) {
        requireId(id, 1, APPLICATION_ID_MAX);
        return new Mount<>(id, name, version, codec, machine, listener);
    }

    private static void requireId(int id, int min, int max) {
        if (id < min || id > max) {
            throw new IllegalArgumentException("Mount id " + id + " is invalid. Use " + min + " to " + max);
        }
    }

    /** Returns the number that identifies this mount in the log. */
    public int id() {
        return id;
    }

    /** Returns the name. */
    public String name() {
        return name;
    }

    /** Returns the version that this node runs. */
    public int version() {
        return version;
    }

    /**
     * Returns the version that is active on the cluster, as far as this node knows; 0 if none is. Within {@code apply},
     * it is the version at that record, on every node and in every replay.
     */
    public int activeVersion() {
        IntUnaryOperator replayed = salvaged;
        if (replayed != null) {
            return replayed.applyAsInt(id);
        }
        MountHost started = host;
        return started == null ? 0 : started.activeVersion();
    }

    /**
     * Proposes a command, using the {@linkplain ZabNodeBuilder#proposeTimeout default deadline}. A follower forwards it to
     * the leader.
     *
     * <p>This method does not block, unless the node is at its request limit and {@link ZabNodeBuilder#waitForRoom} is
     * set. The future completes once this node has applied the command, or fails with one of these exceptions:
     *
     * <ul>
     *   <li>{@link CommandRejectedException}: the state machine threw it to reject the command. zab does not retry.
     *   <li>{@link NotAppliedException}: the command was not applied and never will be. The subclasses are
     *       {@link OverloadedException}, {@link PayloadTooLargeException}, {@link StorageLowException},
     *       {@link DeadlinePassedException} and {@link NodeClosedException}. A command also fails in this way if it
     *       cannot be encoded, if no quorum could decode it, or if a state machine's {@code apply} proposes it.
     *   <li>{@link OutcomeUnknownException}: it may have been applied, or may still be.
     *   <li>{@link ResultLostException}: it ran once, but the result is unavailable, and may have been a rejection.
     * </ul>
     *
     * @return a future of the result of this node's state machine
     * @throws IllegalStateException if no node has been started with this mount
     */
    public CompletableFuture<R> propose(C command) {
        return propose(command, proposeTimeout());
    }

    /** Like {@link #propose(Object)}, with its own deadline. */
    public CompletableFuture<R> propose(C command, Duration deadline) {
        return submit(command, deadline, false);
    }

    /** Like {@link #propose(Object)}, and also returns the command's zxid for {@link #readAtLeast}. */
    public CompletableFuture<AppliedCommand<R>> proposeWithZxid(C command) {
        return proposeWithZxid(command, proposeTimeout());
    }

    /** Like {@link #proposeWithZxid(Object)}, with its own deadline. */
    public CompletableFuture<AppliedCommand<R>> proposeWithZxid(C command, Duration deadline) {
        return submit(command, deadline, true);
    }

    private Duration proposeTimeout() {
        return salvaged != null ? Duration.ZERO : host().proposeTimeout();
    }

    @SuppressWarnings("unchecked") // The host completes the future with what this mount's state machine returned.
    private <T extends @Nullable Object> CompletableFuture<T> submit(C command, Duration deadline, boolean withZxid) {
        Objects.requireNonNull(command, "command");
        Objects.requireNonNull(deadline, "deadline");
        if (salvaged != null) {
            // A node refuses a proposal from apply through its future too, so both replay the log alike.
            return ZabFuture.failed(new NotAppliedException("Not applied: " + this
                    + " was filled by Backups, and has no node. Propose through a running node's mount"));
        }
        MountHost started = host();
        byte[] encoded;
        int since;
        try {
            encoded = codec.encode(command, started.payloadBytesMax());
            since = codec.since(command);
        } catch (PayloadTooLargeException _) {
            return ZabFuture.failed(started.refuseAsTooLarge());
        } catch (IOException | RuntimeException e) {
            NotAppliedException failure = new NotAppliedException(
                    "Not applied: the codec of " + this + " cannot encode the command: " + e.getMessage());
            failure.initCause(e);
            return ZabFuture.failed(failure);
        }
        if (since > version) {
            return ZabFuture.failed(new NotAppliedException("Not applied: the command needs version " + since + " of "
                    + this + ", which has version " + version + ". Raise the version in Mount.of"));
        }
        CompletableFuture<?> outcome = withZxid
                ? started.proposeWithZxid(encoded, since, deadline, MountHost.Lane.DEFAULT)
                : started.propose(encoded, since, deadline, MountHost.Lane.DEFAULT);
        return (CompletableFuture<T>) outcome;
    }

    /** Returns whether the node is out of service and refuses all reads, because its state differs or is being repaired. */
    public boolean isSuspended() {
        return host().isSuspended();
    }

    /** Reads linearizably, like {@link ZabNode#read(Supplier)}. The function receives the state machine. */
    public <T extends @Nullable Object> CompletableFuture<T> read(Function<? super S, ? extends T> function) {
        return host().node().read(bind(function));
    }

    /** Like {@link #read(Function)}, with its own deadline. */
    public <T extends @Nullable Object> CompletableFuture<T> read(
            Function<? super S, ? extends T> function, Duration deadline) {
        return host().node().read(bind(function), deadline);
    }

    /** Reads this node's current state, which may be stale, like {@link ZabNode#readLocal(Supplier)}. */
    public <T extends @Nullable Object> CompletableFuture<T> readLocal(Function<? super S, ? extends T> function) {
        return host().node().readLocal(bind(function));
    }

    /**
     * Reads once this node has applied {@code zxid}, like {@link ZabNode#readAtLeast(Zxid, Supplier)}. {@link
     * #proposeWithZxid(Object)} returns the zxid of a write.
     */
    public <T extends @Nullable Object> CompletableFuture<T> readAtLeast(
            Zxid zxid, Function<? super S, ? extends T> function) {
        return host().node().readAtLeast(zxid, bind(function));
    }

    /**
     * Reads linearizably without delaying writes, with the node's default deadline. The opener fixes a view on the apply thread, and
     * one of the node's query threads runs it. While {@value QueryView#OPEN_MAX} views are open, further queries wait.
     *
     * @return completes once the view is released, with its result or with what it or the opener threw. Cancelling it cancels the view.
     *     It fails like {@link #read(Function)}, also while the view runs, and with a {@link NotAppliedException} if a restore cancels it
     */
    public <T extends @Nullable Object> CompletableFuture<T> query(QueryView.Opener<? super S, T> opener) {
        return query(opener, host().proposeTimeout());
    }

    /** Like {@link #query(QueryView.Opener)}, with its own deadline, which includes the time that the view runs. */
    public <T extends @Nullable Object> CompletableFuture<T> query(
            QueryView.Opener<? super S, T> opener, Duration deadline) {
        return query(opener, deadline, Runnable::run);
    }

    /** Like {@link #query(QueryView.Opener, Duration)}, but runs the view on an executor. If that rejects it, the query fails with its exception. */
    public <T extends @Nullable Object> CompletableFuture<T> query(
            QueryView.Opener<? super S, T> opener, Duration deadline, Executor executor) {
        Objects.requireNonNull(opener, "opener");
        return host().query(() -> opener.open(machine), deadline, Objects.requireNonNull(executor, "executor"));
    }

    private <T extends @Nullable Object> Supplier<T> bind(Function<? super S, ? extends T> function) {
        Objects.requireNonNull(function, "function");
        return () -> function.apply(machine);
    }

    private MountHost host() {
        MountHost started = host;
        if (started == null) {
            throw new IllegalStateException(
                    "No node has been started with " + this + ". Pass it to ZabNodeBuilder.mount, then call start()");
        }
        return started;
    }

    @Override
    public String toString() {
        return "mount " + id + " (\"" + name + "\")";
    }

    Codec<C> codec() {
        return codec;
    }

    S machine() {
        return machine;
    }

    MountListener listener() {
        return listener;
    }

    boolean hasListener() {
        return !NO_LISTENER.equals(listener);
    }

    boolean isUnused() {
        return host == null && salvaged == null;
    }

    /** Whether a node or a salvage has used the state machine, so that it may no longer be empty. */
    boolean isAttached() {
        return host != null || salvaged != null;
    }

    boolean isSalvaged() {
        return salvaged != null;
    }

    void markSalvaged(IntUnaryOperator versions) {
        salvaged = versions;
    }

    void attach(MountHost started) {
        host = started;
    }
}
