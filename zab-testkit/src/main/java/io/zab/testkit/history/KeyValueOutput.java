package io.zab.testkit.history;

import io.zab.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * A response from a key-value store.
 *
 * <p>A version is the zxid of the key's last change. Pass null if the store does not report versions; the check is then
 * weaker.
 *
 * @param <V> the value type
 */
public sealed interface KeyValueOutput<V> {
    /**
     * A read found the key.
     *
     * @param value the value
     * @param version the key's version, or null if not reported
     */
    record Found<V>(V value, @Nullable Zxid version) implements KeyValueOutput<V> {
        @Override
        public String toString() {
            return "\"" + value + "\"" + at(version);
        }
    }

    /** A read found that the key does not exist. */
    record Missing<V>() implements KeyValueOutput<V> {
        @Override
        public String toString() {
            return "nothing";
        }
    }

    /**
     * A put succeeded.
     *
     * @param version the version of this write, or null if not reported
     */
    record Written<V>(@Nullable Zxid version) implements KeyValueOutput<V> {
        @Override
        public String toString() {
            return "done" + at(version);
        }
    }

    /**
     * A delete succeeded.
     *
     * @param version the version of the deletion itself, even if the key did not exist; null if it has none
     * @param existed whether the key existed
     */
    record Removed<V>(@Nullable Zxid version, boolean existed) implements KeyValueOutput<V> {
        @Override
        public String toString() {
            return (existed ? "done" : "did not exist") + at(version);
        }
    }

    /** The precondition failed, and the store gave no details. */
    record Refused<V>() implements KeyValueOutput<V> {
        @Override
        public String toString() {
            return "refused";
        }
    }

    /**
     * The precondition failed, and the store reported the key's current version.
     *
     * @param present the current version, or null if the key does not exist
     */
    record RefusedAt<V>(@Nullable Zxid present) implements KeyValueOutput<V> {
        @Override
        public String toString() {
            return "refused, " + (present == null ? "does not exist" : "is" + at(present));
        }
    }

    private static String at(@Nullable Zxid version) {
        return version == null ? "" : " at " + version;
    }
}
