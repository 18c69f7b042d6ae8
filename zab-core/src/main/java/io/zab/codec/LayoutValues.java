package io.zab.codec;

import io.zab.Codec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The keys and values of a replicated record, without the application's classes. A record is a list of its components, an enum's
 * constant is its name, and a few types have a record here. All others have their own class.
 *
 * <p><b>Invariant:</b> a value that was read from the bytes of {@link MapCodec} is written as the same bytes.
 */
public final class LayoutValues {
    /** How a set or map within a value is sorted. The ordinal is stored. */
    public enum Order {
        AS_ITERATED,
        NATURAL,
        COMPARATOR
    }

    /** A set, or a map whose elements are {@link Map.Entry} instances. */
    public record Elements(Order order, List<Object> elements) {}

    /** A value of a sealed interface. */
    public record Variant(LayoutNode type, Object components) {}

    /** A {@link ZonedDateTime} with the offset that it was stored with, whatever this JVM's rules for its zone are. */
    public record Zoned(OffsetDateTime time, String zone) {}

    private final boolean inKey;

    private LayoutValues(boolean inKey) {
        this.inKey = inKey;
    }

    static Codec<Object> codecOf(LayoutNode type, boolean inKey) {
        return new EvolvingCodec<>(Object.class, new LayoutValues(inKey).derive(type), type.hasAdditions(), true);
    }

    /** Returns the value of an added component that the bytes lack. */
    public static Object emptyOf(LayoutNode type) {
        return switch (type.kind()) {
            case "long" -> 0L;
            case "int" -> 0;
            case "short" -> (short) 0;
            case "byte" -> (byte) 0;
            case "char" -> '\0';
            case "float" -> 0f;
            case "double" -> 0d;
            case "boolean" -> false;
            case "String" -> "";
            case "List" -> List.of();
            case "Set", "Map" -> new Elements(Order.AS_ITERATED, List.of());
            default -> Optional.empty();
        };
    }

    @SuppressWarnings("unchecked")
    private Codec<Object> derive(LayoutNode type) {
        List<LayoutNode> parts = type.children();
        Codec<?> codec = switch (type.kind()) {
            case LayoutNode.RECORD -> components(type);
            case LayoutNode.SEALED -> variants(type);
            // A constant that the layout lacks is still shown, since its name is stored.
            case LayoutNode.ENUM -> ValueCodecs.<String>of((name, out) -> out.writeUTF(name), DataInput::readUTF);
            case "List" -> new CollectionCodecs.ListOf<>(derive(parts.getFirst()));
            case "Optional" -> new CollectionCodecs.OptionalOf<>(derive(parts.getFirst()));
            case "Set" -> set(derive(parts.getFirst()));
            case "Map" -> map(derive(parts.getFirst()), derive(parts.getLast()));
            case "ZonedDateTime" -> zoned();
            default -> plain(LayoutReader.classOf(type.kind()));
        };
        return (Codec<Object>) codec;
    }

    @SuppressWarnings("unchecked")
    private <T> Codec<T> plain(Class<T> type) {
        return (Codec<T>) Objects.requireNonNull(inKey ? KeyCodecs.forType(type) : ValueCodecs.forType(type));
    }

    private Codec<Zoned> zoned() {
        Codec<OffsetDateTime> times = plain(OffsetDateTime.class);
        Codec<String> zones =
                inKey ? plain(String.class) : ValueCodecs.of((id, out) -> out.writeUTF(id), DataInput::readUTF);
        return ValueCodecs.of(
                (zoned, out) -> {
                    times.write(zoned.time, out);
                    zones.write(zoned.zone, out);
                },
                in -> new Zoned(times.read(in), zones.read(in)));
    }

    private Codec<List<Object>> components(LayoutNode type) {
        List<LayoutNode> parts = type.children();
        List<Codec<Object>> codecs = new ArrayList<>();
        for (LayoutNode part : parts) {
            codecs.add(
                    part.added() == 0
                            ? derive(part)
                            : new ComposedRecord.Added(codecs.size(), part.added(), emptyOf(part), derive(part)));
        }
        // The added components come first, as in ComposedRecord.
        int[] positions = IntStream.concat(
                        IntStream.range(0, parts.size())
                                .filter(at -> parts.get(at).added() > 0),
                        IntStream.range(0, parts.size())
                                .filter(at -> parts.get(at).added() == 0))
                .toArray();
        return new Codec<>() {
            @Override
            public void write(List<Object> values, DataOutput out) throws IOException {
                if (out instanceof ByteOutput bytes && bytes.additions != null) {
                    bytes.additions.countRecords(1);
                }
                for (int position : positions) {
                    codecs.get(position).write(values.get(position), out);
                }
            }

            @Override
            public List<Object> read(DataInput in) throws IOException {
                if (in instanceof ByteInput bytes && bytes.additions != null) {
                    bytes.additions.countRecord();
                }
                Object[] values = new Object[positions.length];
                for (int position : positions) {
                    values[position] = codecs.get(position).read(in);
                }
                return List.of(values);
            }

            @Override
            public int since(List<Object> values) {
                int highest = type.since();
                for (int position : positions) {
                    highest = Math.max(highest, codecs.get(position).since(values.get(position)));
                }
                return highest;
            }
        };
    }

    private Codec<Variant> variants(LayoutNode sealed) {
        record Tagged(int tag, LayoutNode type, Codec<Object> codec) {}
        Map<String, Tagged> byLabel = new HashMap<>();
        for (LayoutNode type : sealed.children()) {
            byLabel.put(type.label(), new Tagged(type.tag(), type, derive(type)));
        }
        return new Codec<>() {
            private Tagged of(Variant variant) {
                return Objects.requireNonNull(byLabel.get(variant.type.label()));
            }

            @Override
            public void write(Variant variant, DataOutput out) throws IOException {
                out.writeShort(of(variant).tag);
                of(variant).codec.write(variant.components, out);
            }

            @Override
            public Variant read(DataInput in) throws IOException {
                String label = LayoutNode.TAG + in.readUnsignedShort();
                Tagged tagged = byLabel.get(label);
                if (tagged == null) {
                    throw new IOException(sealed.name() + " has no record with " + label);
                }
                return new Variant(tagged.type, tagged.codec.read(in));
            }

            @Override
            public int since(Variant variant) {
                return of(variant).codec.since(variant.components);
            }
        };
    }

    private Codec<Elements> set(Codec<Object> elements) {
        Codec<List<Object>> list = new CollectionCodecs.ListOf<>(elements);
        return new Collected(
                list,
                inKey
                        ? (all, out) -> new CollectionCodecs.SetOf<>(elements).write(new LinkedHashSet<>(all), out)
                        : list::write,
                !inKey);
    }

    private Codec<Elements> map(Codec<Object> keys, Codec<Object> values) {
        Codec<List<Object>> list = new CollectionCodecs.ListOf<>(new Pair(keys, values));
        ValueCodecs.Writer<List<Object>> byEncodedKeys = (all, out) -> {
            Map<Object, Object> map = new LinkedHashMap<>();
            all.forEach(entry -> map.put(((Map.Entry<?, ?>) entry).getKey(), ((Map.Entry<?, ?>) entry).getValue()));
            new CollectionCodecs.MapOf<>(keys, values).write(map, out);
        };
        return new Collected(list, inKey ? byEncodedKeys : list::write, !inKey);
    }

    /** A set or map has the bytes of a list. Within a key, the writer sorts it, and within a value its order precedes it. */
    private record Collected(Codec<List<Object>> list, ValueCodecs.Writer<List<Object>> writer, boolean hasOrder)
            implements Codec<Elements> {
        @Override
        @SuppressWarnings("EnumOrdinal")
        public void write(Elements all, DataOutput out) throws IOException {
            if (hasOrder) {
                out.writeByte(all.order.ordinal());
            }
            writer.write(all.elements, out);
        }

        @Override
        @SuppressWarnings("EnumOrdinal")
        public Elements read(DataInput in) throws IOException {
            return new Elements(hasOrder ? Order.values()[in.readByte()] : Order.AS_ITERATED, list.read(in));
        }

        @Override
        public int since(Elements all) {
            return list.since(all.elements);
        }
    }

    private record Pair(Codec<Object> keys, Codec<Object> values) implements Codec<Object> {
        @Override
        public void write(Object pair, DataOutput out) throws IOException {
            keys.write(((Map.Entry<?, ?>) pair).getKey(), out);
            values.write(((Map.Entry<?, ?>) pair).getValue(), out);
        }

        @Override
        public Object read(DataInput in) throws IOException {
            return Map.entry(keys.read(in), values.read(in));
        }

        @Override
        public int since(Object pair) {
            Map.Entry<?, ?> entry = (Map.Entry<?, ?>) pair;
            return Math.max(keys.since(entry.getKey()), values.since(entry.getValue()));
        }
    }
}
