package io.zab.codec;

import io.zab.Codec;
import io.zab.PayloadTooLargeException;
import io.zab.codec.RecordCodec.Dialect;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes the keys and values of one component of a replicated record. A set's values have no bytes. Thread-safe. */
public final class MapCodec {
    /** The value of each element of a set. */
    public static final Object PRESENT = true;

    private static final byte[] NO_BYTES = {};
    private static final ValueShape SHAPE_OF_PRESENT = ValueShape.of(boolean.class);

    /** Bounds the heap that the encoding of an oversized key takes. */
    private static final int KEY_BYTES_MAX = 64 << 20;

    private final String name;
    private final int since;
    private final boolean sorted;
    private final Class<?> keyClass;
    private final ComponentCodec keys;
    private final boolean keysHaveAdditions;
    private final boolean keysHaveFields;
    private final @Nullable Comparator<Object> comparator;
    private final @Nullable ComponentCodec values;
    private final ValueShape shape;

    /** Whether a value can contain a set or map, whose order is stored. */
    private final boolean valuesHaveOrder;

    private final boolean valuesHaveConstructors;

    /** @param value null for a set */
    MapCodec(String name, int since, boolean sorted, Type key, @Nullable Type value) {
        this.name = name;
        this.since = since;
        this.sorted = sorted;
        this.keys = ComponentCodec.ofKeys(name, key);
        this.keyClass = (Class<?>) (key instanceof ParameterizedType generic ? generic.getRawType() : key);
        this.keysHaveAdditions = LayoutNode.describe(key).hasAdditions();
        this.keysHaveFields = keys.shape().contains(ZonedDateTime.class)
                || (sorted && keys.shape().contains(BigDecimal.class));
        this.comparator = KeyCodecs.isOrdered(keyClass)
                ? null
                : (first, second) -> patternOf(second, encodeKey(second)).orderOf(encodeKey(first));
        this.values = value == null ? null : ComponentCodec.ofValues(name, value);
        this.shape = values == null ? SHAPE_OF_PRESENT : values.shape();
        this.valuesHaveOrder = shape.contains(Set.class, Map.class);
        this.valuesHaveConstructors = shape.containsRecord();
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

    public boolean isSorted() {
        return sorted;
    }

    // ---- Keys

    /** Returns the order of a sorted component's keys, or null if it is their natural one. */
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
        return encodeKey(keys.readOnly(), key);
    }

    private byte[] encodeKey(Codec<Object> codec, Object key) {
        byte[] bytes = keys.encode(codec, key, KEY_BYTES_MAX);
        // A key must keep its bytes when its record gains a component.
        return keysHaveAdditions ? Additions.withoutEmptyHeader(bytes) : bytes;
    }

    public Object decodeKey(byte[] bytes) {
        return keys.decode(keys.readOnly(), bytes);
    }

    /** Returns whether a stored key can have other bytes than an equal key gets now. */
    public boolean hasEquivalentKeys() {
        return keysHaveFields || keysHaveAdditions;
    }

    /** @param bytes the key's own */
    public KeyPattern patternOf(Object key, byte[] bytes) {
        return keysHaveFields
                ? KeyPattern.of(bytes, encodeKey(keys.variant(Dialect.MARKED_KEY), key), sorted)
                : KeyPattern.exactly(bytes);
    }

    /** Returns the bytes that a key has without its added components, or null if it has none. */
    public byte @Nullable [] withoutAdditions(byte[] key) {
        return keysHaveAdditions && Additions.hasHeader(key) ? Additions.withoutHeader(key) : null;
    }

    // ---- Values

    public ValueShape shape() {
        return shape;
    }

    /** Returns whether a value can be changed in place. */
    public boolean hasMutableValues() {
        return shape.isMutable();
    }

    /** @throws PayloadTooLargeException soon after {@code bytesMax} */
    public byte[] encodeValue(Object value, int bytesMax) {
        return values == null ? NO_BYTES : values.encode(values.readOnly(), value, bytesMax);
    }

    public Object decodeValue(byte[] bytes, boolean modifiable) {
        return values == null ? PRESENT : values.decode(modifiable ? values.modifiable() : values.readOnly(), bytes);
    }

    Object decodeTrackedValue(byte[] bytes) {
        return values == null || !shape.isMutable()
                ? decodeValue(bytes, true)
                : values.decode(values.variant(Dialect.TRACKED_VALUE), bytes);
    }

    /** Returns the bytes of a stored value after its constructors have run, which may fill in a default or reorder a set. */
    public byte[] reconstruct(byte[] stored) {
        return valuesHaveConstructors ? encodeValue(decodeValue(stored, true), ByteOutput.UNLIMITED) : stored;
    }

    /** Checks that a value still satisfies its constructors after a change in place, and that it loses no comparator. */
    public void requireReadable(byte[] value) {
        if (shape.isMutable()) {
            requireStorable(value);
        }
    }

    /** Like {@link #requireReadable}, for bytes that no constructor has seen yet. */
    public void requireStorable(byte[] value) {
        if (values == null) {
            return;
        }
        Object copy;
        try {
            copy = values.decodeOrFail(values.modifiable(), value);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    name + " cannot store a value that it could not read again: " + e.getMessage(), e);
        }
        if (valuesHaveOrder) {
            var _ = encodeValue(copy, ByteOutput.UNLIMITED);
        }
    }

    // ---- Versions

    /** Returns the lowest version that can read a key. */
    public int sinceOfKey(byte[] key) {
        return Math.max(since, keys.readOnly().since(decodeKey(key)));
    }

    /** Returns the lowest version that can read the result of {@link #encodeValue}. */
    public int sinceOfValue(Object value) {
        return values == null ? 1 : values.readOnly().since(value);
    }

    /**
     * Returns bytes that an older version can read and that decode to the same value, or null. There are such bytes if the newer
     * components are only empty sets or maps that a constructor sorts anyway.
     *
     * @param bytes the result of {@link #encodeValue}
     */
    public byte @Nullable [] encodeValueFor(int version, Object value, byte[] bytes) {
        if (values == null || !valuesHaveOrder) {
            return null;
        }
        Codec<Object> older = values.variant(Dialect.VALUE, version);
        if (older.since(value) > version) {
            return null;
        }
        byte[] without = values.encode(older, value, ByteOutput.UNLIMITED);
        return Arrays.equals(reconstruct(without), reconstruct(bytes)) ? without : null;
    }
}
