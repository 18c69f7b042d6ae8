package io.zab.testkit.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.OnDiskState;
import io.zab.Snapshot;
import io.zab.StateDigest;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A state machine's state at one moment, for comparisons. Create it on the thread that owns the state machine. */
public final class CapturedState {
    static final String FIELD_ADVICE =
            " (only if that is not replicated state, mark the field as transient, or leave it out of a StateDigest.of(...) that replicaDigest() returns)";

    /** How {@link io.zab.DatabaseFiles} begins. The testkit wraps views, so their class does not show. */
    private static final byte[] FILES = {(byte) 0x89, 'z', 'a', 'b', 'F', 'I', 'L'};

    private final byte[] restorable;

    /** The snapshot, or the contents that a database has chosen in its place. */
    private final byte[] snapshot;

    /** Whether {@link #snapshot} is from {@link OnDiskState#replicaContents}, which must write equal bytes for equal rows. */
    private final boolean hasContents;

    private final int digestVersion;

    /** Null if the state machine has opted out. */
    private final byte @Nullable [] digest;

    /** Null if the digest alone decides. */
    private final @Nullable StateFields fields;

    /** A database is not in the fields, and a stored checksum does not show what its rows are. */
    private final boolean onDisk;

    /** Receives a snapshot that has the bytes of this one in another order. */
    private final Consumer<byte[]> onReordered;

    /** Captures the state machine's digest, and its fields if that digest is its snapshot. A database is also compared by its snapshot. */
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    public CapturedState(Replica replica, ReorderWarning warning) {
        restorable = Bytes.written(replica.snapshot().get());
        byte[] written = contentsOf(replica, restorable);
        snapshot = written;
        hasContents = written != restorable;
        Class<?> type = replica.machine().getClass();
        onReordered = other -> warning.report(type, written, other);
        StateDigest chosen = replica.machine().replicaDigest();
        Snapshot whole = out -> out.write(written);
        Snapshot view = chosen.view(() -> whole);
        digestVersion = chosen.version();
        digest = view == null ? null : Bytes.written(view);
        onDisk = replica.isOnDisk();
        fields = onDisk || !whole.equals(view) || replica.isBuiltIn() ? null : StateFields.of(replica.machine());
    }

    /** Wraps a digest that the caller has computed. The result has no snapshot. */
    public CapturedState(byte[] digest) {
        this.snapshot = new byte[0];
        this.restorable = snapshot;
        this.hasContents = false;
        this.digestVersion = 0;
        this.digest = digest;
        this.fields = null;
        this.onDisk = false;
        this.onReordered = _ -> {};
    }

    private static byte[] contentsOf(Replica replica, byte[] snapshot) {
        Snapshot own = replica.machine() instanceof OnDiskState state ? state.replicaContents() : null;
        byte[] contents = own == null ? snapshot : Bytes.written(own);
        if (Arrays.mismatch(FILES, contents) == FILES.length) {
            throw new AssertionError(
                    "the snapshot of " + replica.name()
                            + " holds files, which may differ between equal states, so override replicaContents() to write the sorted rows");
        }
        return contents;
    }

    public byte[] snapshot() {
        return restorable;
    }

    public boolean hasSameDigest(CapturedState other) {
        return Arrays.equals(digest, other.digest);
    }

    /** Describes how the contents of two databases differ. Returns null if they are equal, or cannot be compared. */
    public @Nullable String contentsDifference(CapturedState other) {
        return hasContents
                        && other.hasContents
                        && digestVersion == other.digestVersion
                        && !Arrays.equals(snapshot, other.snapshot)
                ? "the rows differ: " + Bytes.difference(snapshot, other.snapshot)
                : null;
    }

    /** Returns whether the author may have excluded a field from the replicated state. */
    public boolean mayHaveLocalState() {
        return !onDisk && (fields == null || fields.hasTransient());
    }

    /** Returns whether the snapshots have the same bytes in any order, because the boundaries of rows are unknown. */
    boolean hasSameRows(CapturedState other) {
        return Arrays.equals(snapshot, other.snapshot) || Arrays.equals(sorted(snapshot), sorted(other.snapshot));
    }

    /** Returns bytes that are the same for equal states. */
    public byte[] fingerprint() {
        if (onDisk && digestVersion == 0) {
            return sorted(snapshot);
        }
        if (fields != null) {
            return fields.toString().getBytes(UTF_8);
        }
        return digest == null ? new byte[0] : digest;
    }

    /**
     * Describes how the states differ. Returns null if they are equal, or their digests cannot be compared. It only warns if
     * the order of the snapshots' bytes is the sole evidence.
     */
    public @Nullable String difference(CapturedState other) {
        String difference = certainDifference(other);
        if (difference == null && expectsSameSnapshot(other) && !Arrays.equals(snapshot, other.snapshot)) {
            onReordered.accept(other.snapshot);
        }
        return difference;
    }

    /** Returns whether some state shows only in the snapshots, and no map or set explains another order. */
    private boolean expectsSameSnapshot(CapturedState other) {
        return fields == null || other.fields == null
                ? onDisk && other.onDisk && digestVersion == other.digestVersion
                : !fields.isComplete() && fields.hasSameOrders(other.fields);
    }

    private @Nullable String certainDifference(CapturedState other) {
        if (onDisk && other.onDisk && digestVersion == other.digestVersion) {
            if (!hasSameRows(other)) {
                return "the snapshots differ: " + Bytes.difference(snapshot, other.snapshot);
            } else if (digestVersion == 0) {
                return null;
            }
        }
        if (digest == null || other.digest == null || digestVersion != other.digestVersion) {
            return null;
        }
        String field = fields == null || other.fields == null ? null : fields.difference(other.fields);
        if (field != null) {
            return field + FIELD_ADVICE;
        }
        if (digestVersion > 0 || fields == null || other.fields == null) {
            return hasSameDigest(other) ? null : "the digests differ: " + Bytes.difference(digest, other.digest);
        }

        // Only the snapshots show the state in unreadable fields. A hash table may write it in any order.
        return fields.isComplete() || hasSameRows(other)
                ? null
                : "the snapshots differ in more than their order (if equal states can do that, let replicaDigest() return a StateDigest.of(...) that writes them alike)";
    }

    /** Describes a linked map or set whose other order shows in the snapshots. That is legal if nothing uses the order. */
    public @Nullable String orderDifference(CapturedState other) {
        return fields == null || other.fields == null || Arrays.equals(snapshot, other.snapshot)
                ? null
                : fields.orderDifference(other.fields);
    }

    private static byte[] sorted(byte[] bytes) {
        byte[] copy = bytes.clone();
        Arrays.sort(copy);
        return copy;
    }
}
