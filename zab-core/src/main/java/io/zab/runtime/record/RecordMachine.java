package io.zab.runtime.record;

import io.zab.Codec;
import io.zab.SizedState;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.codec.CodecLayout;
import io.zab.record.state.Decision;
import io.zab.record.state.Patch;
import io.zab.record.state.RecordState;
import io.zab.record.state.StateFormat;
import io.zab.runtime.layout.LayoutCheck;
import io.zab.runtime.mount.VersionedRestore;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state machine of a replicated record. Any thread may read its latest state. */
public final class RecordMachine implements TypedStateMachine<Patch, Decision>, SizedState, VersionedRestore {
    /** The last byte is the format's version. */
    static final int SNAPSHOT_MAGIC = 0xD7524301;

    private static final int DIGEST_VERSION = 1;

    private final CodecLayout layout;
    private final Runnable onChange;

    /** Null during a restore, so that the heap need not hold two states. */
    private volatile @Nullable RecordState head = RecordState.EMPTY;

    RecordMachine(CodecLayout layout, Runnable onChange) {
        this.layout = layout;
        this.onChange = onChange;
    }

    /** Returns null while a snapshot is being restored. */
    @Nullable
    RecordState head() {
        return head;
    }

    /** For the apply thread, which sees no restore. */
    RecordState state() {
        return Objects.requireNonNull(head, "The restore of a snapshot has failed");
    }

    @Override
    public Decision apply(Patch patch, Transaction transaction) {
        RecordState.Applied applied = state().apply(
                        patch,
                        transaction.proposer().value(),
                        transaction.leaderTime().toEpochMilli());
        head = applied.state();
        onChange.run();
        return applied.decision();
    }

    @Override
    public Snapshot snapshot() {
        RecordState state = state();
        return out -> {
            out.writeInt(SNAPSHOT_MAGIC);
            Codec.strings().write(layout.toString(), out);
            StateFormat.write(state, out);
        };
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        restore(in, Integer.MAX_VALUE);
    }

    @Override
    public void restore(DataInputStream in, int activeVersion) throws IOException {
        if (in.readInt() != SNAPSHOT_MAGIC) {
            throw new IOException("the snapshot is not that of a replicated record."
                    + " If a state machine has used this id, give the record another");
        }
        Optional<String> refusal = checkLayout(Codec.strings().read(in), activeVersion);
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        }
        head = null;
        head = StateFormat.read(in);
        onChange.run();
    }

    private Optional<String> checkLayout(String storedLayout, int activeVersion) {
        var check = new LayoutCheck(
                "the record has changed since the snapshot was written", "it", "Go back to the previous release", null);
        try {
            return check.refusal(layout, CodecLayout.parse(storedLayout), activeVersion);
        } catch (IllegalArgumentException _) {
            // It has a newer zab's type or an older one's unescaped name, so it proves no change.
            return Optional.empty();
        }
    }

    /** Omits the layout, so that two releases agree. */
    @Override
    public StateDigest replicaDigest() {
        RecordState state = state();
        return StateDigest.of(DIGEST_VERSION, out -> StateFormat.write(state, out));
    }

    @Override
    public long stateBytes() {
        RecordState state = head;
        return state == null ? 0 : state.heapBytes();
    }
}
