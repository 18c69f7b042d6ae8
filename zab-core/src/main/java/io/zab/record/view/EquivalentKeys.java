package io.zab.record.view;

import io.zab.codec.KeyPattern;
import io.zab.codec.KeyPattern.Field;
import io.zab.codec.MapCodec;
import io.zab.record.state.Key;
import io.zab.record.state.Span;
import io.zab.record.state.Tree;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stored key that equals a given one although its bytes differ: by the scale of a decimal in a sorted component, by the
 * offset of a zone whose rules have changed, or by the default that a constructor gives to an added component.
 */
final class EquivalentKeys {
    private EquivalentKeys() {}

    /**
     * Returns the bytes of the equal key that is present, or else the key's own.
     *
     * @throws IllegalArgumentException if the key is to be added, and its scale would misplace it
     */
    static Key locate(Entries entries, Object key, Key own, boolean toAdd) {
        if (entries.contains(own)) {
            return own;
        }
        MapCodec codec = entries.codec();
        KeyPattern pattern = codec.patternOf(key, own.bytes());
        if (!pattern.fields().isEmpty()) {
            // Another node may add any scale meanwhile, but all use the offset that the zone has now.
            if (pattern.hasScales()) {
                entries.noteContents(around(pattern));
            }
            Tree keys = pattern.hasScales() ? entries.keys() : entries.appliedKeys();
            if (find(keys, pattern.fields(), own.bytes(), entries::contains) instanceof Key equal) {
                return equal;
            } else if (toAdd) {
                requireSameScales(codec, keys, pattern);
            }
        }
        byte[] older = codec.withoutAdditions(own.bytes());
        return older != null
                        && entries.contains(new Key(older))
                        && Arrays.equals(codec.encodeKey(codec.decodeKey(older)), own.bytes())
                ? new Key(older)
                : own;
    }

    private static @Nullable Key find(Tree keys, List<Field> fields, byte[] bytes, Predicate<Key> isPresent) {
        if (fields.isEmpty()) {
            Key key = new Key(bytes);
            return keys.get(key) != null && isPresent.test(key) ? key : null;
        }
        for (byte[] variant : variantsOf(keys, bytes, fields.getFirst())) {
            if (find(keys, fields.subList(1, fields.size()), variant, isPresent) instanceof Key found) {
                return found;
            }
        }
        return null;
    }

    /** Returns a key once with each value that a field has in the stored keys that begin as it does. */
    private static List<byte[]> variantsOf(Tree keys, byte[] bytes, Field field) {
        List<byte[]> variants = new ArrayList<>();
        byte[] lowest = Arrays.copyOf(bytes, field.end());
        for (long next = 0; next < 1L << Integer.SIZE; ) {
            ByteBuffer.wrap(lowest).putInt(field.start(), (int) next);
            byte[] found = ceiling(keys, lowest, field.start());
            if (found == null || found.length < field.end()) {
                break;
            }
            byte[] variant = bytes.clone();
            System.arraycopy(found, field.start(), variant, field.start(), Integer.BYTES);
            variants.add(variant);
            next = Integer.toUnsignedLong(ByteBuffer.wrap(found).getInt(field.start())) + 1;
        }
        return variants;
    }

    /** Returns the first key from {@code lowest} on, if both begin with the same {@code shared} bytes. */
    private static byte @Nullable [] ceiling(Tree keys, byte[] lowest, int shared) {
        int index = keys.countBelow(new Key(lowest), false);
        byte[] found = index < keys.size() ? keys.at(index).key().bytes() : null;
        return found != null && found.length >= shared && Arrays.equals(found, 0, shared, lowest, 0, shared)
                ? found
                : null;
    }

    /** A scale precedes the later components in a key's bytes, so it would take their place in the order. */
    private static void requireSameScales(MapCodec codec, Tree keys, KeyPattern pattern) {
        byte[] bytes = pattern.bytes();
        for (Field field : pattern.fields()) {
            List<byte[]> stored = field.isScale() ? variantsOf(keys, bytes, field) : List.of();
            if (!stored.isEmpty() && stored.stream().noneMatch(each -> Arrays.equals(each, bytes))) {
                throw new IllegalArgumentException(codec.name() + " cannot sort a key whose decimal has the scale "
                        + field.valueIn(bytes) + ", because another key has that number with the scale "
                        + field.valueIn(stored.getFirst())
                        + ". Give the decimals of all keys one scale, with setScale in the key's constructor");
            }
        }
    }

    /** Returns the keys whose order against this one is not plain from their bytes. All equal keys are among them. */
    static Span around(KeyPattern pattern) {
        return pattern.fields().isEmpty()
                ? Span.of(new Key(pattern.bytes()))
                : Span.withPrefix(Arrays.copyOf(
                        pattern.bytes(), pattern.fields().getFirst().start()));
    }

    /**
     * Returns the bytes that part the present keys below a bound from the others. It notes the read of those that decide that.
     *
     * @param inclusive whether a key that equals the bound counts as below it
     */
    static Key edge(Entries entries, KeyPattern bound, boolean inclusive) {
        if (bound.fields().isEmpty()) {
            return inclusive ? Span.after(new Key(bound.bytes())) : new Key(bound.bytes());
        }
        Span near = around(bound);
        entries.noteContents(near);
        Tree keys = entries.keys();
        int below = countBelow(keys, bound, inclusive);
        return below > 0 ? near.from(Span.after(keys.at(below - 1).key())).low() : near.low();
    }

    /** Like {@link Tree#countBelow}, but equal keys count as equal. */
    private static int countBelow(Tree keys, KeyPattern bound, boolean inclusive) {
        KeyPattern aligned = bound.hasOffsets() ? bound.withOffsetsOf(align(keys, bound)) : bound;
        if (aligned.fields().isEmpty()) {
            return keys.countBelow(new Key(aligned.bytes()), inclusive);
        }
        int low = 0;
        int high = keys.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = aligned.orderOf(keys.at(middle).key().bytes());
            if (order < 0 || (order == 0 && inclusive)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns a bound with the offsets of the equal key, or else with those of the keys at its instants in its zones. */
    private static byte[] align(Tree keys, KeyPattern bound) {
        byte[] bytes = bound.bytes();
        if (keys.get(new Key(bytes)) != null) {
            return bytes;
        } else if (find(keys, bound.fields(), bytes, _ -> true) instanceof Key equal) {
            return equal.bytes();
        }
        for (Field field : bound.fields()) {
            int end = bound.endOfValue(field);
            for (byte[] variant : variantsOf(keys, bytes, field)) {
                if (ceiling(keys, Arrays.copyOf(variant, end), end) != null) {
                    bytes = variant;
                    break;
                }
            }
        }
        return bytes;
    }
}
