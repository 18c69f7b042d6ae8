package io.zab.http.internal.records;

import io.zab.codec.LayoutNode;
import io.zab.codec.LayoutValues;
import io.zab.codec.LayoutValues.Elements;
import io.zab.codec.LayoutValues.Order;
import io.zab.codec.LayoutValues.Variant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Writes {@link LayoutValues} as JSON. {@link ValueReader} reads each form back to the same value. */
final class ValueWriter {
    static final String SORTED = "sorted";
    static final String COMPARATOR = "comparator";

    private ValueWriter() {}

    static void write(LayoutNode type, Object value, JsonGenerator out) {
        switch (type.kind()) {
            case "long", "int", "short", "byte" -> out.writeNumber(((Number) value).longValue());
            // Jackson quotes NaN and the infinities.
            case "double" -> out.writeNumber((double) value);
            case "float" -> out.writeNumber((float) value);
            case "boolean" -> out.writeBoolean((boolean) value);
            case LayoutNode.RECORD -> writeRecord(type, (List<?>) value, out);
            case LayoutNode.SEALED -> {
                Variant variant = (Variant) value;
                out.writeStartObject().writeName(nameOf(variant.type(), type));
                write(variant.type(), variant.components(), out);
                out.writeEndObject();
            }
            case "List" -> writeArray(type, (List<?>) value, out);
            case "Optional" -> writeArray(type, ((Optional<?>) value).stream().toList(), out);
            case "Set", "Map" -> writeElements(type, (Elements) value, out);
            default -> Syntax.writeString(Scalars.format(value), out);
        }
    }

    /** Returns a record's simple name, with its tag if another record of the interface has that name too. */
    static String nameOf(LayoutNode variant, LayoutNode sealed) {
        for (LayoutNode other : sealed.children()) {
            if (other.name().equals(variant.name()) && !other.label().equals(variant.label())) {
                return variant.name() + "#" + variant.tag();
            }
        }
        return variant.name();
    }

    /** Returns the order for which an object with this first member stands, or null. */
    static @Nullable Order orderNamed(String member) {
        return member.equals(SORTED) ? Order.NATURAL : member.equals(COMPARATOR) ? Order.COMPARATOR : null;
    }

    private static void writeRecord(LayoutNode type, List<?> values, JsonGenerator out) {
        out.writeStartObject();
        for (int at = 0; at < values.size(); at++) {
            LayoutNode component = type.children().get(at);
            out.writeName(component.label());
            if (!(values.get(at) instanceof Optional<?> optional)) {
                write(component, values.get(at), out);
            } else if (optional.isPresent()) {
                write(component.children().getFirst(), optional.get(), out);
            } else {
                out.writeNull();
            }
        }
        out.writeEndObject();
    }

    private static void writeArray(LayoutNode collection, List<?> elements, JsonGenerator out) {
        out.writeStartArray();
        for (Object element : elements) {
            write(collection.children().getFirst(), element, out);
        }
        out.writeEndArray();
    }

    private static void writeElements(LayoutNode type, Elements all, JsonGenerator out) {
        boolean wrapped = all.order() != Order.AS_ITERATED;
        if (wrapped) {
            out.writeStartObject().writeName(all.order() == Order.NATURAL ? SORTED : COMPARATOR);
        }
        if (type.kind().equals("Set")) {
            writeArray(type, all.elements(), out);
        } else if (Scalars.isText(type.children().getFirst()) && hasNames(all.elements(), wrapped)) {
            writeMembers(type, all.elements(), out);
        } else {
            writePairs(type, all.elements(), out);
        }
        if (wrapped) {
            out.writeEndObject();
        }
    }

    /** Parsers refuse an unpaired surrogate in a name, and a client's library may move any member to the front. */
    private static boolean hasNames(List<Object> entries, boolean wrapped) {
        for (Object entry : entries) {
            Object key = ((Map.Entry<?, ?>) entry).getKey();
            if ((key instanceof String || key instanceof Character)
                    && (Scalars.hasUnpairedSurrogate(key.toString())
                            || (!wrapped && orderNamed(key.toString()) != null))) {
                return false;
            }
        }
        return true;
    }

    private static void writeMembers(LayoutNode map, List<Object> entries, JsonGenerator out) {
        out.writeStartObject();
        for (Object each : entries) {
            Map.Entry<?, ?> entry = (Map.Entry<?, ?>) each;
            Syntax.writeName(Scalars.format(entry.getKey()), out);
            write(map.children().getLast(), entry.getValue(), out);
        }
        out.writeEndObject();
    }

    private static void writePairs(LayoutNode map, List<Object> entries, JsonGenerator out) {
        out.writeStartArray();
        for (Object each : entries) {
            Map.Entry<?, ?> entry = (Map.Entry<?, ?>) each;
            out.writeStartArray();
            write(map.children().getFirst(), entry.getKey(), out);
            write(map.children().getLast(), entry.getValue(), out);
            out.writeEndArray();
        }
        out.writeEndArray();
    }
}
