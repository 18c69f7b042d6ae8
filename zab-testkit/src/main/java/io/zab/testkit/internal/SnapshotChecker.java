package io.zab.testkit.internal;

import io.zab.Snapshot;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * Checks the rules of {@code snapshot} and {@code restore}. A subclass provides the instances, and turns a finding into its
 * tool's failure.
 *
 * @param <M> an instance of the state machine
 */
public abstract class SnapshotChecker<M> {
    public enum Rule {
        VIEW_IS_UNCHANGING(
                "snapshot() must return an immutable view or a copy, because apply continues during the write",
                "The view reads live data. snapshot() must fix what it sees before it returns, for example in a read"
                        + " transaction that has read a row, because apply and commit continue during the write"),
        RESTORE_IS_COMPLETE(
                "snapshot must write, and restore must set, all state",
                "snapshot must write all rows but not the bookmark, and restore must store them and update every cache"),
        RESTORE_REPLACES(
                "restore must replace the whole state, so clear it first",
                "open must rebuild every cache and field, because a node opens a new folder for each restore");

        private final String text;
        private final String onDiskText;

        Rule(String text, String onDiskText) {
            this.text = text;
            this.onDiskText = onDiskText;
        }
    }

    protected abstract M fresh();

    /** Releases an instance that is not used again. */
    protected abstract void discard(M machine);

    protected abstract Replica replica(M machine);

    protected abstract Snapshot view(M machine);

    protected abstract void restore(M machine, byte[] snapshot);

    protected abstract CapturedState capture(M machine);

    protected abstract AssertionError failure(Rule rule, String message);

    protected void onUncopyableInitialState(Throwable cause) {}

    protected byte[] write(Snapshot view) {
        return Bytes.written(view);
    }

    public final byte[] snapshotOf(M machine) {
        return write(view(machine));
    }

    /** Takes a view. After further commands, the result writes it and checks that it still holds the earlier state. */
    public final Supplier<byte[]> holdView(M machine) {
        byte[] now = snapshotOf(machine);
        Snapshot view = view(machine);
        return () -> {
            byte[] later = write(view);
            // Equal states may write different bytes.
            if (!Arrays.equals(now, later)) {
                CapturedState expected;
                CapturedState actual;
                try {
                    expected = captureRestored(now);
                    actual = captureRestored(later);
                } catch (RuntimeException | AssertionError _) {
                    actual = new CapturedState(later);
                    expected = new CapturedState(now);
                }
                requireEqual(
                        machine, expected, actual, Rule.VIEW_IS_UNCHANGING, "a snapshot changed before it was written");
            }
            return later;
        };
    }

    /** Returns a new instance that has restored {@code snapshot}, which must give it {@code state}. */
    public final M checkRestore(byte[] snapshot, CapturedState state) {
        M copy = restored(snapshot);
        requireEqual(
                copy, state, capture(copy), Rule.RESTORE_IS_COMPLETE, "the state differs before and after a restore");
        return copy;
    }

    /** Restores {@code snapshot} into an instance that has state, which must then equal a new instance that restored it. */
    public final void checkRestoreReplaces(M used, byte[] snapshot) {
        restore(used, snapshot);
        requireEqual(
                used,
                capture(used),
                captureRestored(snapshot),
                Rule.RESTORE_REPLACES,
                "a used and a new instance differ after restoring the same snapshot");
    }

    /**
     * Like {@link #checkRestoreReplaces}, with the initial state. A later snapshot may overwrite all that is left over.
     * Checks nothing if the initial state cannot be copied, as when a field is null until the first command.
     */
    public final void checkRestoreClears(M used) {
        byte[] initial;
        try {
            M empty = fresh();
            initial = snapshotOf(empty);
            discard(empty);
            var _ = captureRestored(initial);
        } catch (RuntimeException | AssertionError e) {
            onUncopyableInitialState(e);
            return;
        }
        checkRestoreReplaces(used, initial);
    }

    private M restored(byte[] snapshot) {
        M copy = fresh();
        restore(copy, snapshot);
        return copy;
    }

    private CapturedState captureRestored(byte[] snapshot) {
        M copy = restored(snapshot);
        CapturedState state = capture(copy);
        discard(copy);
        return state;
    }

    private void requireEqual(M machine, CapturedState one, CapturedState other, Rule rule, String finding) {
        String difference = one.difference(other);
        if (difference != null) {
            // Excluding a field is the rarer fix, and is wrong for one that came from a view.
            boolean field = difference.contains(CapturedState.FIELD_ADVICE) && rule != Rule.VIEW_IS_UNCHANGING;
            throw failure(
                    rule,
                    finding + ": " + difference.replace(CapturedState.FIELD_ADVICE, "") + ". "
                            + (replica(machine).isOnDisk() ? rule.onDiskText : rule.text)
                            + (field ? CapturedState.FIELD_ADVICE : ""));
        }
    }
}
