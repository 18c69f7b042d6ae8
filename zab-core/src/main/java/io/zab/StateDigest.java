package io.zab;

import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The bytes that replicas hash and compare, as chosen by {@link ComparableState#replicaDigest}. Immutable. */
public final class StateDigest {

    private static final StateDigest SNAPSHOT = new StateDigest(0, null);
    private static final StateDigest NONE = new StateDigest(0, null);

    private final int version;
    private final @Nullable Snapshot view;

    private StateDigest(int version, @Nullable Snapshot view) {
        this.version = version;
        this.view = view;
    }

    /**
     * Compares the bytes of a snapshot, which is the default. A difference only causes a warning, because equal states
     * can write different bytes.
     */
    public static StateDigest ofSnapshot() {
        return SNAPSHOT;
    }

    /**
     * Declares that equal states on the heap always write equal snapshots. The nodes treat it like
     * {@code of(version, snapshot())}, but the testkit still compares the state machine's fields, and so finds one that the
     * snapshot omits.
     *
     * @param version at least 1. Raise it when the snapshot has other bytes for the same state
     * @throws IllegalArgumentException if the version is less than 1
     */
    public static StateDigest ofSnapshot(int version) {
        return new StateDigest(checked(version), null);
    }

    /** Compares nothing. */
    public static StateDigest none() {
        return NONE;
    }

    /**
     * Compares what {@code view} writes. A node that differs from a majority of the voters stops serving until it is
     * repaired. A node that starts is ready only after a comparison.
     *
     * <p>That comparison has these results for the node that starts:
     *
     * <ul>
     *   <li><b>A majority of the voters agrees with it.</b> It is ready.
     *   <li><b>A majority contradicts it.</b> It is suspended.
     *   <li><b>The voters that serve agree with each other and contradict it, but are no majority.</b> It is disputed.
     *   <li><b>The voters that serve disagree among themselves, or there are three or more voters and no two agree, as
     *       when a digest iterates over a {@code Set.copyOf}.</b> It logs the difference and is ready, because zab
     *       cannot tell which state is right.
     *   <li><b>No voter that serves contradicts it. After a restart of all nodes, for example, none serves yet.</b> It
     *       is ready once the connected voters have reported. It waits only briefly for a voter that still replays its
     *       log.
     *   <li><b>The comparison has made no progress for 30 s, although the node has a leader.</b> It warns that it is
     *       "serving unchecked" and is ready, unless a voter that serves has contradicted it.
     * </ul>
     *
     * <p>The comparison takes a few commits, plus the time to hash the state machines that define their own digests,
     * and longer while most voters write a snapshot or hash. Proposals, linearizable reads and backups wait for it, but
     * {@code readLocal} and {@code readAtLeast} do not. It makes progress while a digest or a snapshot that it waits
     * for writes bytes, so write a long digest as you compute it. After five comparisons without a result, further work
     * does not count.
     *
     * @param version at least 1. Raise it when the view writes other bytes for the same state; only nodes with the
     *     same version are compared, whatever their mounts' versions
     * @param view writes the same bytes for equal states, also after a restore: for example sorted entries, or a
     *     checksum that {@code apply} maintains. The rules of {@link Snapshot} apply, and the node may take a snapshot before
     *     it writes this view
     * @throws IllegalArgumentException if the version is less than 1
     */
    public static StateDigest of(int version, Snapshot view) {
        return new StateDigest(checked(version), Objects.requireNonNull(view, "view"));
    }

    private static int checked(int version) {
        if (version < 1) {
            throw new IllegalArgumentException("The digest has version " + version + ". Versions start at 1");
        }
        return version;
    }

    /** Returns the version that was passed to {@link #of} or {@link #ofSnapshot(int)}, or else 0. */
    public int version() {
        return version;
    }

    /**
     * Returns the view to compare, or null for {@link #none}.
     *
     * @param snapshot the state machine's {@code snapshot} method, which is called only for a digest from {@code ofSnapshot}
     */
    public @Nullable Snapshot view(Supplier<Snapshot> snapshot) {
        return view == null && this != NONE ? snapshot.get() : view;
    }
}
