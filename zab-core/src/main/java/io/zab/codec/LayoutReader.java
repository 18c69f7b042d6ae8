package io.zab.codec;

import io.zab.Codec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads commands as the record codec of another release would, from its layout alone. A record becomes a list of its
 * components. It must accept all bytes that this codec accepts, or a node would refuse a command that works.
 */
final class LayoutReader {
    private LayoutReader() {}

    /** @throws IllegalArgumentException if the layout has an unknown type */
    static Codec<Object> of(LayoutNode root) {
        return new EvolvingCodec<>(Object.class, derive(root), root.hasAdditions(), true);
    }

    /** Returns the label of the record that the reader of a sealed interface has returned. */
    static String tagOf(Object variant) {
        return (String) ((List<?>) variant).getFirst();
    }

    @SuppressWarnings("unchecked")
    private static Codec<Object> derive(LayoutNode node) {
        Codec<?> codec = switch (node.kind()) {
            case LayoutNode.RECORD -> components(node);
            case LayoutNode.SEALED -> variants(node);
            case LayoutNode.ENUM -> constants(node);
            case "List" -> new CollectionCodecs.ListOf<>(content(node, 0));
            case "Set" -> new CollectionCodecs.SetOf<>(content(node, 0));
            case "Optional" -> new CollectionCodecs.OptionalOf<>(content(node, 0));
            case "Map" -> new CollectionCodecs.MapOf<>(content(node, 0), content(node, 1));
            default -> Objects.requireNonNull(ValueCodecs.forType(classOf(node.kind())));
        };
        return (Codec<Object>) codec;
    }

    private static Codec<Object> content(LayoutNode collection, int index) {
        if (index >= collection.children().size()) {
            throw new IllegalArgumentException("the layout lacks the content of " + collection.label());
        }
        return derive(collection.children().get(index));
    }

    /** Returns the class of a type that contains no other values. */
    static Class<?> classOf(String name) {
        Stream<Class<?>> basic = Stream.of(
                long.class,
                int.class,
                short.class,
                byte.class,
                char.class,
                float.class,
                double.class,
                boolean.class,
                String.class,
                byte[].class);
        return Stream.concat(basic, JdkValueCodecs.types().stream())
                .filter(type -> type.getSimpleName().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the layout has the unknown type " + name));
    }

    private static Codec<Object> components(LayoutNode record) {
        // The added components come first, as in ComposedRecord.
        List<Codec<Object>> ordered = new ArrayList<>();
        for (int position = 0; position < record.children().size(); position++) {
            LayoutNode component = record.children().get(position);
            if (component.added() > 0) {
                ordered.add(0, new ComposedRecord.Added(position, component.added(), "", derive(component)));
            } else {
                ordered.add(derive(component));
            }
        }
        return readOnly(in -> {
            if (in instanceof ByteInput bytes && bytes.additions != null) {
                bytes.additions.countRecord();
            }
            List<Object> values = new ArrayList<>(ordered.size());
            for (Codec<Object> component : ordered) {
                values.add(component.read(in));
            }
            return values;
        });
    }

    private static Codec<Object> variants(LayoutNode sealed) {
        Map<String, Codec<Object>> records = new HashMap<>();
        sealed.children().forEach(record -> records.put(record.label(), derive(record)));
        return readOnly(in -> {
            String tag = LayoutNode.TAG + in.readUnsignedShort();
            Codec<Object> record = records.get(tag);
            if (record == null) {
                throw new IOException(sealed.name() + " has no record with " + tag);
            }
            return List.of(tag, record.read(in));
        });
    }

    private static Codec<Object> constants(LayoutNode type) {
        Set<String> names = type.children().stream().map(LayoutNode::label).collect(Collectors.toSet());
        return readOnly(in -> {
            String name = in.readUTF();
            if (!names.contains(name)) {
                throw new IOException(type.name() + " has no constant " + name);
            }
            return name;
        });
    }

    private static Codec<Object> readOnly(ValueCodecs.Reader<Object> reader) {
        return ValueCodecs.of(
                (_, _) -> {
                    throw new IOException("a layout cannot write values");
                },
                reader);
    }
}
