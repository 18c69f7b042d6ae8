package io.zab.testkit.history;

import io.zab.Zxid;

/**
 * A request for one key of a key-value store.
 *
 * @param <V> the value type, compared with {@code equals}. Writing unique values lets the checker detect more
 *     violations.
 */
public sealed interface KeyValueInput<V> {
    /**
     * Reads the key.
     *
     * @param <V> the value type
     */
    record Get<V>() implements KeyValueInput<V> {
        @Override
        public String toString() {
            return "get";
        }
    }

    /**
     * Sets the key.
     *
     * @param value the new value
     * @param condition the precondition
     * @param <V> the value type
     */
    record Put<V>(V value, Condition<V> condition) implements KeyValueInput<V> {
        @Override
        public String toString() {
            return "put \"" + value + "\"" + condition;
        }
    }

    /**
     * Removes the key.
     *
     * @param condition the precondition
     * @param <V> the value type
     */
    record Delete<V>(Condition<V> condition) implements KeyValueInput<V> {
        @Override
        public String toString() {
            return "delete" + condition;
        }
    }

    /**
     * The precondition of a write. The store rejects the write if it does not hold.
     *
     * @param <V> the value type
     */
    sealed interface Condition<V> {
        /** Always holds. */
        record Always<V>() implements Condition<V> {
            @Override
            public String toString() {
                return "";
            }
        }

        /** Holds if the key does not exist. */
        record Absent<V>() implements Condition<V> {
            @Override
            public String toString() {
                return " if absent";
            }
        }

        /**
         * Holds if the key exists and has the given version.
         *
         * @param version the expected zxid of the key's last change
         */
        record VersionIs<V>(Zxid version) implements Condition<V> {
            @Override
            public String toString() {
                return " if at " + version;
            }
        }

        /**
         * Holds if the key exists and has the given value.
         *
         * @param value the expected value
         */
        record ValueIs<V>(V value) implements Condition<V> {
            @Override
            public String toString() {
                return " if \"" + value + "\"";
            }
        }
    }

    /** Returns a read. */
    static <V> KeyValueInput<V> get() {
        return new Get<>();
    }

    /** Returns an unconditional write. */
    static <V> KeyValueInput<V> put(V value) {
        return new Put<>(value, new Condition.Always<>());
    }

    /** Returns a write that succeeds only if the key does not exist. */
    static <V> KeyValueInput<V> putIfAbsent(V value) {
        return new Put<>(value, new Condition.Absent<>());
    }

    /** Returns a write that succeeds only if the key's version is {@code expected}. */
    static <V> KeyValueInput<V> compareAndSet(Zxid expected, V value) {
        return new Put<>(value, new Condition.VersionIs<>(expected));
    }

    /** Returns a write that succeeds only if the key's value is {@code expected}. */
    static <V> KeyValueInput<V> compareAndSetValue(V expected, V value) {
        return new Put<>(value, new Condition.ValueIs<>(expected));
    }

    /** Returns an unconditional delete. */
    static <V> KeyValueInput<V> delete() {
        return new Delete<>(new Condition.Always<>());
    }
}
