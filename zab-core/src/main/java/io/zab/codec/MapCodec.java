package io.zab.codec;

import io.zab.Codec;
import io.zab.PayloadTooLargeException;
import io.zab.codec.RecordCodec.Dialect;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes the keys and values of one component of a replicated record. A set's values have no bytes. Immutable. */
public final class MapCodec {
    /** The value of each element of a set. */
    public static final Object PRESENT = true;

    private static final byte[] NO_BYTES = {};
    private static final Set<String> MUTABLE_KINDS = Set.of("List", "Set", "Map", "byte[]");
    private static final Set<String> ORDERED_KINDS = Set.of("Set", "Map");

    /** Bounds the heap that the encoding of an oversized key takes. */
    private static final int KEY_BYTES_MAX = 64 << 20;

    /** @param ordered whether a value can contain a set or map, whose order is stored */
    private record Values(Codec<Object> unmodifiable, Codec<Object> modifiable, boolean mutable, boolean ordered) {}

    private final String name;
    private final int since;
    private final Class<?> keyClass;
    private final Codec<Object> keys;
    private final boolean keysHaveAdditions;
    private final @Nullable Values values;
    private final @Nullable Comparator<Object> comparator;

    /** @param value null for a set */
    MapCodec(String name, int since, Type key, @Nullable Type value) {
        this.name = name;
        this.since = since;
        this.keys = RecordCodec.ofComponent(key, "The key of " + name, Dialect.KEY);
        this.keyClass = (Class<?>) (key instanceof ParameterizedType generic ? generic.getRawType() : key);
        this.keysHaveAdditions = LayoutNode.describe(key).hasAdditions();
        this.values = value == null ? null : valuesOf(value, "The value of " + name);
        // Decimals that differ only in their scale are two keys here, but equal in their natural order.
        this.comparator = KeyCodecs.isOrdered(keyClass) && keyClass != BigDecimal.class
                ? null
                : Comparator.comparing(this::encodeKey, Arrays::compareUnsigned);
    }

    private static Values valuesOf(Type type, String where) {
        Codec<Object> unmodifiable = RecordCodec.ofComponent(type, where, Dialect.VALUE);
        LayoutNode layout = LayoutNode.describe(type);
        boolean mutable = contains(layout, MUTABLE_KINDS);
        return new Values(
                unmodifiable,
                mutable ? RecordCodec.ofComponent(type, where, Dialect.MODIFIABLE_VALUE) : unmodifiable,
                mutable,
                contains(layout, ORDERED_KINDS));
    }

    private static boolean contains(LayoutNode type, Set<String> kinds) {
        return kinds.contains(type.kind()) || type.children().stream().anyMatch(child -> contains(child, kinds));
    }

    /** Returns a name such as {@code Seats.guests}. */
    public String name() {
        return name;
    }

    /** Returns the version that added this component, or 1. */
    public int since() {
        return since;
    }

    public boolean isSet() {
        return values == null;
    }

    /** Returns whether a value can be changed in place. */
    public boolean hasMutableValues() {
        return values != null && values.mutable();
    }

    /** Returns the order of the keys, or null if it is their natural one. */
    public @Nullable Comparator<Object> comparator() {
        return comparator;
    }

    /** Throws as a {@code TreeMap} does for a key that is null or of another type. */
    public byte[] encodeKey(@Nullable Object key) {
        if (key == null) {
            throw new NullPointerException(name + " cannot have a null " + (isSet() ? "element" : "key"));
        } else if (!keyClass.isInstance(key)) {
            throw new ClassCastException(name + " has " + (isSet() ? "elements" : "keys") + " of the type "
                    + keyClass.getName() + ", but was given a " + key.getClass().getName());
        }
        byte[] bytes = encode(keys, key, KEY_BYTES_MAX, "key");
        // A key must keep its bytes when its record gains a component.
        return keysHaveAdditions ? Additions.withoutEmptyHeader(bytes) : bytes;
    }

    public Object decodeKey(byte[] bytes) {
        return decode(keys, bytes, "key");
    }

    /** @throws PayloadTooLargeException soon after {@code bytesMax} */
    public byte[] encodeValue(Object value, int bytesMax) {
        return values == null ? NO_BYTES : encode(values.unmodifiable(), value, bytesMax, "value");
    }

    /** Returns whether new bytes differ from the stored ones only because a constructor reorders a set or map, as {@code Set.copyOf} does. */
    public boolean isOnlyReordered(byte[] stored, byte[] value) {
        try {
            return values != null
                    && values.ordered()
                    && stored.length == value.length
                    && !Arrays.equals(stored, value)
                    && Arrays.equals(
                            values.modifiable().encode(values.modifiable().decode(stored)), value);
        } catch (IOException _) {
            return false;
        }
    }

    /** Checks that a value still satisfies its constructors after a change in place, and that it loses no comparator. */
    public void requireReadable(byte[] value) {
        if (values == null || !values.mutable()) {
            return;
        }
        Object copy;
        try {
            copy = values.modifiable().decode(value);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    name + " cannot store a value that it could not read again: " + e.getMessage(), e);
        }
        if (values.ordered()) {
            var _ = encodeValue(copy, ByteOutput.UNLIMITED);
        }
    }

    public Object decodeValue(byte[] bytes, boolean modifiable) {
        return values == null
                ? PRESENT
                : decode(modifiable ? values.modifiable() : values.unmodifiable(), bytes, "value");
    }

    /** Returns the lowest version that can read an entry. */
    public int since(Object key, Object value) {
        return Math.max(
                Math.max(since, keys.since(key)),
                values == null ? 1 : values.unmodifiable().since(value));
    }

    private byte[] encode(Codec<Object> codec, Object value, int bytesMax, String part) {
        try {
            return codec.encode(value, bytesMax);
        } catch (IOException e) {
            throw new IllegalArgumentException(name + " cannot store this " + part + ": " + e.getMessage(), e);
        }
    }

    private Object decode(Codec<Object> codec, byte[] bytes, String part) {
        try {
            return codec.decode(bytes);
        } catch (IOException e) {
            throw new IllegalStateException(
                    "This release cannot read a stored " + part + " of " + name + ": " + e.getMessage()
                            + ". Its types and constructors must accept all that any release has stored",
                    e);
        }
    }
}
