package io.zab.testkit.history;

import io.zab.Zxid;
import io.zab.testkit.history.KeyValueInput.Condition;
import org.jspecify.annotations.Nullable;

/**
 * The sequential model of one key in a versioned key-value store with compare-and-set and delete.
 *
 * <p>Each change must have a higher version than every earlier change of the key. The checker therefore also compares
 * version order with real-time order, and detects a write that was applied twice by its unreported version.
 *
 * @param <V> the value type
 */
public final class KeyValueModel<V>
        implements SequentialModel<KeyValueModel.State<V>, KeyValueInput<V>, KeyValueOutput<V>> {
    /**
     * The known state of a key.
     *
     * @param value the value, or null if the key does not exist
     * @param version the version of the last change, or a lower bound for it
     * @param exact false if the version of the last change was not reported; it is then greater than {@code version}
     * @param <V> the value type
     */
    public record State<V>(@Nullable V value, Zxid version, boolean exact) {
        @Override
        public String toString() {
            String what = value == null ? "nothing" : "\"" + value + "\"";
            if (version.equals(Zxid.NONE)) {
                return what;
            }
            return what + (exact ? " at " : " at some version after ") + version;
        }
    }

    @Override
    public State<V> initial() {
        return new State<>(null, Zxid.NONE, true);
    }

    @Override
    public @Nullable State<V> step(State<V> state, KeyValueInput<V> input, KeyValueOutput<V> output) {
        return switch (input) {
            case KeyValueInput.Put<V> put ->
                output instanceof KeyValueOutput.Written<V> written
                        ? change(whereHolds(put.condition(), state), put.value(), written.version())
                        : refuse(state, put.condition(), output);
            case KeyValueInput.Delete<V> delete ->
                output instanceof KeyValueOutput.Removed<V> removed
                        ? remove(whereHolds(delete.condition(), state), removed)
                        : refuse(state, delete.condition(), output);
            case KeyValueInput.Get<V> _ -> get(state, output);
        };
    }

    private @Nullable State<V> remove(@Nullable State<V> before, KeyValueOutput.Removed<V> removed) {
        boolean existed = before != null && before.value != null;
        return removed.existed() == existed ? change(before, null, removed.version()) : null;
    }

    private @Nullable State<V> get(State<V> state, KeyValueOutput<V> output) {
        if (output instanceof KeyValueOutput.Found<V> found) {
            return found.value().equals(state.value) ? at(state, found.version()) : null;
        }
        return output instanceof KeyValueOutput.Missing<V> && state.value == null ? state : null;
    }

    @Override
    public @Nullable State<V> stepUnseen(State<V> state, KeyValueInput<V> input) {
        return switch (input) {
            case KeyValueInput.Put<V> put -> change(whereHolds(put.condition(), state), put.value(), null);
            case KeyValueInput.Delete<V> delete ->
                state.value == null ? null : change(whereHolds(delete.condition(), state), null, null);
            case KeyValueInput.Get<V> _ -> null;
        };
    }

    @Override
    public boolean changesNothing(KeyValueInput<V> input, KeyValueOutput<V> output) {
        return input instanceof KeyValueInput.Get<V>
                || output instanceof KeyValueOutput.Refused<V>
                || output instanceof KeyValueOutput.RefusedAt<V>;
    }

    @Override
    public boolean tooLate(State<V> state, KeyValueInput<V> input, KeyValueOutput<V> output) {
        return switch (output) {
            case KeyValueOutput.Found<V> found -> passed(state, found.version(), false);
            case KeyValueOutput.Written<V> written -> passed(state, written.version(), true);
            case KeyValueOutput.Removed<V> removed -> passed(state, removed.version(), true);
            case KeyValueOutput.RefusedAt<V> refused -> passed(state, refused.present(), false);
            case KeyValueOutput.Missing<V> _, KeyValueOutput.Refused<V> _ -> false;
        };
    }

    private static <V> boolean passed(State<V> state, @Nullable Zxid version, boolean becomes) {
        if (version == null) {
            return false;
        }
        int order = version.compareTo(state.version);
        return order < 0 || (order == 0 && (becomes || !state.exact || state.value == null));
    }

    private static <V> @Nullable State<V> change(@Nullable State<V> before, @Nullable V value, @Nullable Zxid version) {
        if (before == null) {
            return null;
        }
        if (version == null) {
            return new State<>(value, before.version, false);
        }
        return version.compareTo(before.version) > 0 ? new State<>(value, version, true) : null;
    }

    private @Nullable State<V> refuse(State<V> state, Condition<V> condition, KeyValueOutput<V> output) {
        if (output instanceof KeyValueOutput.Refused<V>) {
            return fails(condition, state) ? state : null;
        }
        if (output instanceof KeyValueOutput.RefusedAt<V> refused) {
            if ((refused.present() == null) != (state.value == null)) {
                return null;
            }
            State<V> known = at(state, refused.present());
            return known != null && fails(condition, known) ? known : null;
        }
        return null;
    }

    /** Returns the state, refined by the assumption that the condition holds, or null if it cannot hold. */
    private static <V> @Nullable State<V> whereHolds(Condition<V> condition, State<V> state) {
        return switch (condition) {
            case Condition.Always<V> _ -> state;
            case Condition.Absent<V> _ -> state.value == null ? state : null;
            case Condition.VersionIs<V> is -> state.value == null ? null : at(state, is.version());
            case Condition.ValueIs<V> is -> is.value().equals(state.value) ? state : null;
        };
    }

    /** Whether the condition can be false in this state. */
    private static <V> boolean fails(Condition<V> condition, State<V> state) {
        if (condition instanceof Condition.VersionIs<V> is) {
            return state.value == null || !state.exact || !state.version.equals(is.version());
        }
        return whereHolds(condition, state) == null;
    }

    /**
     * Returns the state, refined to have {@code version}, or null if that is impossible. A null version matches any
     * state.
     */
    private static <V> @Nullable State<V> at(State<V> state, @Nullable Zxid version) {
        if (version == null || (state.exact && state.version.equals(version))) {
            return state;
        }
        return !state.exact && version.compareTo(state.version) > 0 ? new State<>(state.value, version, true) : null;
    }
}
