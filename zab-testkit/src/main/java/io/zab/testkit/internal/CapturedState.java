package io.zab.testkit.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.Snapshot;
import io.zab.StateDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A state machine's state at one moment, for comparisons. Create it on the thread that owns the state machine. */
public final class CapturedState {
    static final String FIELD_ADVICE =
            " (if that is not replicated state, mark the field as transient or override replicaDigest())";

    private final byte[] snapshot;
    private final int digestVersion;

    /** Null if the state machine has opted out. */
    private final byte @Nullable [] digest;

    /** Null if the digest alone decides. */
    private final @Nullable StateFields fields;

    /** Captures the state machine's own digest, or else its fields. */
    public CapturedState(Replica replica) {
        byte[] written = Bytes.written(replica.snapshot().get());
        snapshot = written;
        StateDigest chosen = replica.machine().replicaDigest();
        Snapshot view = chosen.view(() -> out -> out.write(written));
        digestVersion = chosen.version();
        digest = view == null ? null : Bytes.written(view);
        fields = view == null || digestVersion > 0 || replica.isBuiltIn() ? null : new StateFields(replica.machine());
    }

    /** Wraps a digest that the caller has computed. The result has no snapshot. */
    public CapturedState(byte[] digest) {
        this.snapshot = new byte[0];
        this.digestVersion = 0;
        this.digest = digest;
        this.fields = null;
    }

    public byte[] snapshot() {
        return snapshot;
    }

    public boolean hasSameDigest(CapturedState other) {
        return Arrays.equals(digest, other.digest);
    }

    /** Returns bytes that are the same for equal states. */
    public byte[] fingerprint() {
        if (fields != null) {
            return fields.toString().getBytes(UTF_8);
        }
        return digest == null ? new byte[0] : digest;
    }

    /** Describes how the states differ. Returns null if they are equal, or their digests cannot be compared. */
    public @Nullable String difference(CapturedState other) {
        if (digest == null || other.digest == null || digestVersion != other.digestVersion) {
            return null;
        }
        if (fields == null || other.fields == null) {
            return hasSameDigest(other) ? null : "the digests differ: " + Bytes.difference(digest, other.digest);
        }
        String field = fields.difference(other.fields);
        if (field != null) {
            return field + FIELD_ADVICE;
        }
        // Only the snapshots show the state in unreadable fields. A hash table may write it in any order.
        return fields.isComplete() || Arrays.equals(sorted(snapshot), sorted(other.snapshot))
                ? null
                : "the snapshots differ in more than their order (if equal states can do that, override replicaDigest())";
    }

    private static byte[] sorted(byte[] bytes) {
        byte[] copy = bytes.clone();
        Arrays.sort(copy);
        return copy;
    }
}
