package io.zab.codec;

import io.zab.Codec;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Like {@link MapCodec}, but from a record's layout alone. Its keys and values are {@link LayoutValues}. Thread-safe. */
public final class MapLayout {
    private static final byte[] NO_BYTES = {};

    private final int position;
    private final LayoutNode map;
    private final Codec<Object> keys;
    private final boolean keysHaveAdditions;
    private final @Nullable Codec<Object> values;

    /**
     * The keys that begin alike.
     *
     * @param scattered whether a header of additions can precede these bytes, so that the keys are not one range
     */
    @SuppressWarnings("ArrayRecordComponent") // Prefixes are never compared.
    public record Prefix(byte[] bytes, boolean scattered) {
        public static final Prefix NONE = new Prefix(NO_BYTES, false);

        public boolean matches(byte[] key) {
            byte[] plain = scattered && Additions.hasHeader(key) ? Additions.withoutHeader(key) : key;
            return plain.length >= bytes.length && Arrays.equals(plain, 0, bytes.length, bytes, 0, bytes.length);
        }
    }

    private MapLayout(int position, LayoutNode map) {
        this.position = position;
        this.map = map;
        this.keys = LayoutValues.codecOf(keyType(), true);
        this.keysHaveAdditions = keyType().hasAdditions();
        this.values = valueType() instanceof LayoutNode type ? LayoutValues.codecOf(type, false) : null;
    }

    /** Returns the maps and sets of a replicated record, in their order. */
    public static List<MapLayout> of(CodecLayout record) {
        List<LayoutNode> maps = record.root().children();
        return IntStream.range(0, maps.size())
                .mapToObj(position -> new MapLayout(position, maps.get(position)))
                .toList();
    }

    /** Returns its position among the record's components. */
    public int position() {
        return position;
    }

    public String name() {
        return map.label();
    }

    public LayoutNode keyType() {
        return map.children().getFirst();
    }

    /** Returns null for a set, whose values are {@link MapCodec#PRESENT}. */
    public @Nullable LayoutNode valueType() {
        return map.children().size() == 2 ? map.children().getLast() : null;
    }

    public byte[] encodeKey(Object key) throws IOException {
        return keysHaveAdditions ? Additions.withoutEmptyHeader(keys.encode(key)) : keys.encode(key);
    }

    public Object decodeKey(byte[] bytes) throws IOException {
        return decode(keys, bytes);
    }

    public byte[] encodeValue(Object value) throws IOException {
        return values == null ? NO_BYTES : values.encode(value);
    }

    public Object decodeValue(byte[] bytes) throws IOException {
        return values == null ? MapCodec.PRESENT : decode(values, bytes);
    }

    private static Object decode(Codec<Object> codec, byte[] bytes) throws IOException {
        try {
            return codec.decode(bytes);
        } catch (RuntimeException e) {
            throw new IOException("the bytes do not fit the type: " + e, e);
        }
    }

    /** Returns the lowest version that can read an entry. */
    public int since(Object key, Object value) {
        return Math.max(Math.max(map.added(), keys.since(key)), values == null ? 1 : values.since(value));
    }

    /** Returns whether stored bytes have this encoded value. They may lack the empty header that a later release writes. */
    public boolean isSameValue(byte[] stored, byte[] encoded) {
        return Arrays.equals(stored, encoded) || Arrays.equals(stored, Additions.withoutEmptyHeader(encoded));
    }

    /** Returns the prefix of the keys that are strings and begin with this text. */
    public Prefix prefixOfText(String start) throws IOException {
        byte[] whole = keys.encode(start);
        return new Prefix(Arrays.copyOf(whole, whole.length - 1), false);
    }

    /** Returns the prefix of the keys that are records and have these first components, apart from what they have gained. */
    public Prefix prefixOfComponents(List<Object> first) throws IOException {
        byte[] bytes =
                LayoutValues.codecOf(keyType().withFirst(first.size()), true).encode(first);
        return new Prefix(
                keysHaveAdditions && Additions.hasHeader(bytes) ? Additions.withoutHeader(bytes) : bytes,
                keysHaveAdditions);
    }
}
