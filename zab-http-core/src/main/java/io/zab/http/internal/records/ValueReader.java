package io.zab.http.internal.records;

import static io.zab.http.internal.records.InvalidEntryException.quote;

import io.zab.codec.LayoutNode;
import io.zab.codec.LayoutValues;
import io.zab.codec.LayoutValues.Elements;
import io.zab.codec.LayoutValues.Order;
import io.zab.codec.LayoutValues.Variant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Reads JSON as {@link LayoutValues}, and throws {@link InvalidEntryException} for all that does not fit the type. Each method
 * begins at a value's first token, and ends at its last. Types are not recursive, so they bound the depth of the calls.
 */
final class ValueReader {
    /** What is being read. */
    enum Role {
        /** Its sets and maps have no order of their own. */
        KEY,
        VALUE,
        /** It may name a constant that the layout lacks, as the stored value may. */
        EXPECTED_VALUE
    }

    private static final int NAMES_SHOWN = 20;

    private final JsonParser in;
    private final Role role;

    ValueReader(JsonParser in, Role role) {
        this.in = in;
        this.role = role;
    }

    Object read(LayoutNode type) {
        return switch (type.kind()) {
            case "long" -> (Object) readInteger(type, Long.MIN_VALUE, Long.MAX_VALUE);
            case "int" -> (Object) (int) readInteger(type, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case "short" -> (Object) (short) readInteger(type, Short.MIN_VALUE, Short.MAX_VALUE);
            case "byte" -> (Object) (byte) readInteger(type, Byte.MIN_VALUE, Byte.MAX_VALUE);
            case "double" -> readFloating(type, Double::valueOf);
            case "float" -> readFloating(type, Float::valueOf);
            case "boolean" -> {
                require(in.currentToken().isBoolean(), "true or false");
                yield in.getBooleanValue();
            }
            case LayoutNode.RECORD -> readRecord(type);
            case LayoutNode.SEALED -> readVariant(type);
            case "List" -> readArray(() -> read(type.children().getFirst()));
            case "Optional" -> readOptional(type);
            case "Set", "Map" -> readElements(type);
            default -> readString(type);
        };
    }

    private void require(boolean holds, String expected) {
        if (!holds) {
            throw unexpected(expected);
        }
    }

    private InvalidEntryException unexpected(String expected) {
        String found = switch (in.currentToken()) {
            case START_OBJECT -> "an object";
            case START_ARRAY -> "an array";
            case END_OBJECT, END_ARRAY -> "nothing";
            case PROPERTY_NAME -> "the member " + quote(in.currentName());
            case VALUE_STRING -> quote(in.getString());
            default -> in.getString();
        };
        return new InvalidEntryException("expected " + expected + ", but found " + found);
    }

    // ---- Single values

    private long readInteger(LayoutNode type, long min, long max) {
        if (!in.hasToken(JsonToken.VALUE_NUMBER_INT)) {
            throw unexpected(type.kind() + " as a whole number");
        } else if (in.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                || in.getLongValue() < min
                || in.getLongValue() > max) {
            throw unexpected(type.kind() + " from " + min + " to " + max);
        }
        return in.getLongValue();
    }

    /** Parses the text, because a detour through another type would round twice, or lose the sign of a zero. */
    private Number readFloating(LayoutNode type, Function<String, Number> parser) {
        boolean special = in.hasToken(JsonToken.VALUE_STRING)
                && List.of("NaN", "Infinity", "-Infinity").contains(in.getString());
        require(special || in.currentToken().isNumeric(), "a number, \"NaN\", \"Infinity\" or \"-Infinity\"");
        Number number = parser.apply(in.getString());
        if (!special && Double.isInfinite(number.doubleValue())) {
            throw unexpected("a number in the range of " + type.kind());
        }
        return number;
    }

    private Object readString(LayoutNode type) {
        if (!in.hasToken(JsonToken.VALUE_STRING)
                && !(in.currentToken().isNumeric() && type.kind().startsWith("Big"))) {
            throw unexpected(Scalars.describe(type));
        }
        return parse(type, in.getString());
    }

    private Object parse(LayoutNode type, String text) {
        // The service's codec checks the constants of a key that is stored.
        if (role == Role.VALUE && type.kind().equals(LayoutNode.ENUM) && positionOf(text, type, 0) < 0) {
            throw new InvalidEntryException(
                    type.name() + " has no constant " + quote(text) + ". It has " + namesOf(type, LayoutNode::label));
        } else if (role != Role.KEY && type.kind().equals("String") && Scalars.hasUnpairedSurrogate(text)) {
            throw new InvalidEntryException("the string has an unpaired surrogate, which cannot be stored");
        }
        return Scalars.parse(type, text);
    }

    private static String namesOf(LayoutNode type, Function<LayoutNode, String> name) {
        return type.children().isEmpty()
                ? "none"
                : type.children().stream()
                        .limit(NAMES_SHOWN)
                        .map(name)
                        .collect(Collectors.joining(", ", "", type.children().size() > NAMES_SHOWN ? ", ..." : ""));
    }

    /** Returns -1 if no child has this label. It searches from the likely position. */
    private static int positionOf(String label, LayoutNode type, int likely) {
        List<LayoutNode> children = type.children();
        for (int tried = 0; tried < children.size(); tried++) {
            int position = (likely + tried) % children.size();
            if (children.get(position).label().equals(label)) {
                return position;
            }
        }
        return -1;
    }

    // ---- Records

    private List<Object> readRecord(LayoutNode type) {
        @Nullable Object[] values = readComponents(type);
        for (int position = 0; position < values.length; position++) {
            LayoutNode component = type.children().get(position);
            if (values[position] == null && (component.added() > 0 || isOptional(component))) {
                values[position] = LayoutValues.emptyOf(component);
            } else if (values[position] == null) {
                throw missing(component);
            }
        }
        return List.of(values);
    }

    /** Reads an object that has some of a record's first components. */
    List<Object> readFirstComponents(LayoutNode type) {
        @Nullable Object[] values = readComponents(type);
        List<Object> first = new ArrayList<>();
        for (long left = Arrays.stream(values).filter(Objects::nonNull).count(); left > 0; left--) {
            LayoutNode component = type.children().get(first.size());
            if (component.added() > 0) {
                throw new InvalidEntryException("a prefix cannot have an added component").inMember(component.label());
            } else if (!(values[first.size()] instanceof Object value)) {
                throw missing(component);
            } else {
                first.add(value);
            }
        }
        return first;
    }

    private static InvalidEntryException missing(LayoutNode component) {
        return new InvalidEntryException("this " + component.typeName() + " is missing").inMember(component.label());
    }

    private static boolean isOptional(LayoutNode type) {
        return type.kind().equals("Optional");
    }

    private @Nullable Object[] readComponents(LayoutNode type) {
        if (!in.hasToken(JsonToken.START_OBJECT)) {
            throw unexpected(type.name() + " as an object");
        }
        @Nullable Object[] values = new Object[type.children().size()];
        int position = -1;
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            try {
                position = positionOf(name, type, position + 1);
                if (position < 0) {
                    throw new InvalidEntryException(
                            type.name() + " has no such component in this node's release. It has "
                                    + namesOf(type, LayoutNode::label));
                } else if (values[position] != null) {
                    throw new InvalidEntryException("the component is repeated");
                }
                in.nextToken();
                values[position] = readComponent(type.children().get(position));
            } catch (InvalidEntryException e) {
                throw e.inMember(name);
            }
        }
        return values;
    }

    private Object readComponent(LayoutNode type) {
        if (!isOptional(type)) {
            return read(type);
        }
        return in.hasToken(JsonToken.VALUE_NULL)
                ? Optional.empty()
                : Optional.of(read(type.children().getFirst()));
    }

    private Variant readVariant(LayoutNode sealed) {
        String name = in.hasToken(JsonToken.START_OBJECT) ? in.nextName() : null;
        for (LayoutNode type : sealed.children()) {
            if (name != null
                    && name.startsWith(type.name())
                    && ValueWriter.nameOf(type, sealed).equals(name)) {
                in.nextToken();
                return new Variant(type, readOnlyMember(name, () -> readRecord(type)));
            }
        }
        throw unexpected(
                "an object whose only member is one of " + namesOf(sealed, type -> ValueWriter.nameOf(type, sealed)));
    }

    private <T> T readOnlyMember(String name, Supplier<T> content) {
        T value;
        try {
            value = content.get();
        } catch (InvalidEntryException e) {
            throw e.inMember(name);
        }
        if (in.nextToken() != JsonToken.END_OBJECT) {
            throw unexpected("no member after " + quote(name));
        }
        return value;
    }

    // ---- Collections

    private List<Object> readArray(Supplier<Object> element) {
        require(in.hasToken(JsonToken.START_ARRAY), "an array");
        List<Object> elements = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            try {
                elements.add(element.get());
            } catch (InvalidEntryException e) {
                throw e.inElement(elements.size());
            }
        }
        return elements;
    }

    private Optional<Object> readOptional(LayoutNode type) {
        require(in.hasToken(JsonToken.START_ARRAY), "an Optional as [] or [value]");
        List<Object> content = readArray(() -> read(type.children().getFirst()));
        if (content.size() > 1) {
            throw new InvalidEntryException("an Optional has at most one value").inElement(1);
        }
        return content.stream().findFirst();
    }

    private Elements readElements(LayoutNode type) {
        if (!in.hasToken(JsonToken.START_OBJECT)) {
            return new Elements(Order.AS_ITERATED, readUnwrapped(type));
        }
        String first = nextMember();
        Order order = first == null || role == Role.KEY ? null : ValueWriter.orderNamed(first);
        if (first == null || order == null || !in.currentToken().isStructStart()) {
            return new Elements(Order.AS_ITERATED, readMembers(type, first));
        }
        List<Object> elements = readOnlyMember(first, () -> readUnwrapped(type));
        if (order == Order.NATURAL) {
            sort(type.children().getFirst(), elements);
        }
        return new Elements(order, elements);
    }

    /** The service would store them so. Only it knows the order of an enum or a record. */
    @SuppressWarnings("unchecked")
    private static void sort(LayoutNode keyType, List<Object> elements) {
        if (keyType.children().isEmpty() && elements.stream().allMatch(each -> keyOf(each) instanceof Comparable)) {
            elements.sort(Comparator.comparing(each -> (Comparable<Object>) keyOf(each)));
        }
    }

    private static Object keyOf(Object element) {
        return element instanceof Map.Entry<?, ?> entry ? entry.getKey() : element;
    }

    private List<Object> readUnwrapped(LayoutNode type) {
        if (in.hasToken(JsonToken.START_OBJECT)) {
            return readMembers(type, nextMember());
        }
        boolean isSet = type.kind().equals("Set");
        require(in.hasToken(JsonToken.START_ARRAY), describe(type));
        Set<Object> seen = new HashSet<>();
        return readArray(() -> unique(isSet ? read(type.children().getFirst()) : readPair(type), seen));
    }

    private static String describe(LayoutNode type) {
        if (type.kind().equals("Set")) {
            return "an array, or {\"sorted\":[...]}";
        }
        return Scalars.isText(type.children().getFirst()) ? "an object" : "an array of [key, value] pairs";
    }

    private static Object unique(Object element, Set<Object> seen) {
        if (!seen.add(keyOf(element))) {
            throw new InvalidEntryException(
                    element instanceof Map.Entry ? "the key is repeated" : "the element is repeated");
        }
        return element;
    }

    /** Moves to the value of an object's next member, and returns its name. Returns null at the object's end. */
    private @Nullable String nextMember() {
        String name = in.nextName();
        if (name != null) {
            in.nextToken();
        }
        return name;
    }

    /** Begins at the value of the first member. */
    private List<Object> readMembers(LayoutNode map, @Nullable String first) {
        if (map.kind().equals("Set")
                || (first != null && !Scalars.isText(map.children().getFirst()))) {
            throw new InvalidEntryException("expected " + describe(map) + ", but found an object");
        }
        List<Object> entries = new ArrayList<>();
        Set<Object> seen = new HashSet<>();
        for (String name = first; name != null; name = nextMember()) {
            try {
                entries.add(unique(
                        Map.entry(
                                parse(map.children().getFirst(), name),
                                read(map.children().getLast())),
                        seen));
            } catch (InvalidEntryException e) {
                throw e.inMember(name);
            }
        }
        return entries;
    }

    private Map.Entry<Object, Object> readPair(LayoutNode map) {
        require(in.hasToken(JsonToken.START_ARRAY), "[key, value]");
        Object[] pair = new Object[2];
        for (int position = 0; position < pair.length; position++) {
            try {
                require(in.nextToken() != JsonToken.END_ARRAY, position == 0 ? "a key" : "a value");
                pair[position] = read(map.children().get(position));
            } catch (InvalidEntryException e) {
                throw e.inElement(position);
            }
        }
        require(in.nextToken() == JsonToken.END_ARRAY, "only a key and a value");
        return Map.entry(pair[0], pair[1]);
    }
}
