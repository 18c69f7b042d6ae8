package io.zab.record.view;

import io.zab.codec.MapCodec;
import io.zab.codec.RecordSchema;
import io.zab.record.state.Key;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One map of a record's instance, by the bytes of its keys and values. It never constructs a value, so it can repair a broken one. */
public final class EncodedMap {
    private final Entries entries;
    private final MapCodec codec;

    private EncodedMap(Entries entries) {
        this.entries = entries;
        this.codec = entries.codec();
    }

    /** @param record the argument of an update's function, or a result of {@link Views#of} */
    public static <S> EncodedMap of(RecordSchema<S> schema, S record, int map) {
        return new EncodedMap(
                switch (schema.componentOf(record, map)) {
                    case MapView view -> view.entries();
                    case KeySetView set -> set.entries();
                    case null, default ->
                        throw new IllegalStateException("The record's constructor has replaced "
                                + schema.maps().get(map).name());
                });
    }

    /**
     * Returns the bytes of the equal key that is present, or else the given ones.
     *
     * @throws IllegalArgumentException if the key is to be added, and its scale would misplace it
     */
    public Key locate(Key given, boolean toAdd) {
        if (!codec.hasEquivalentKeys() || entries.contains(given)) {
            return given;
        }
        Object key;
        try {
            key = codec.decodeKey(given.bytes());
        } catch (RuntimeException _) {
            return given; // It equals no other key.
        }
        Key equal = EquivalentKeys.locate(entries, key, new Key(codec.encodeKey(key)), toAdd);
        return entries.contains(equal) ? equal : given;
    }

    /** Returns whether the application's lookups would find this key. They do not if its constructors change it. */
    public static boolean isReachable(MapCodec codec, byte[] given) {
        Object key = codec.decodeKey(given);
        byte[] own = codec.encodeKey(key);
        return Arrays.equals(own, given)
                || Arrays.equals(codec.withoutAdditions(own), given)
                || codec.patternOf(key, own).orderOf(given) == 0;
    }

    // ---- Only within an update

    public byte @Nullable [] get(Key key) {
        return ((Draft) entries).encodedValueOf(key);
    }

    public void put(Key key, EncodedValue value) {
        entries.put(key, value);
    }

    /** Returns whether the key was present. */
    public boolean remove(Key key) {
        return entries.remove(key);
    }
}
