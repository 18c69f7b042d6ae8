package io.zab.codec;

import io.zab.Codec;
import io.zab.Since;
import io.zab.Tag;
import io.zab.codec.ComposedRecord.Component;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives codecs for records and sealed interfaces by reflection. See {@link Codec#records}. */
final class RecordCodec {
    static final String KOTLIN = " In Kotlin, a data class is a record if it has @JvmRecord";

    /** The variants of a derived codec. */
    enum Dialect {
        /** The bytes and values of {@link Codec#records}. */
        PLAIN,
        /** The values of a replicated record, with the collections of {@link ValueCollections}. */
        VALUE,
        /** The same bytes, but decoded collections can be changed. */
        MODIFIABLE_VALUE,
        /** The same again, and each decoded collection has a {@link ChangeTracker}. */
        TRACKED_VALUE,
        /** Like {@link #MODIFIABLE_VALUE}, but an added set or map of enums that the bytes lack is an {@code EnumSet} or {@code EnumMap}. */
        LENIENT_VALUE,
        /** The bytes of {@link KeyCodecs}, which sort as the values do. */
        KEY,
        /** The same bytes, decoded as {@link #LENIENT_VALUE} does. */
        LENIENT_KEY,
        /** Those bytes with the marks of a {@link KeyPattern}. */
        MARKED_KEY;

        boolean isValue() {
            return this == VALUE || this == MODIFIABLE_VALUE || this == TRACKED_VALUE || this == LENIENT_VALUE;
        }

        boolean isModifiable() {
            return this == LENIENT_KEY || (isValue() && this != VALUE);
        }
    }

    /** New method handles are slow until the JIT has compiled them, so each type is derived once. */
    private static final ClassValue<Codec<?>> CODECS = new ClassValue<>() {
        @Override
        protected Codec<?> computeValue(Class<?> type) {
            RecordCodec derivation = new RecordCodec(Dialect.PLAIN, Integer.MAX_VALUE);
            Codec<Object> layout = derivation.deriveStructure(type);
            return new EvolvingCodec<>(type, layout, derivation.hasAdditions, false);
        }
    };

    /** The types whose codecs are being derived. Recursive types are rejected, so that decoding has a bounded depth. */
    private final List<Class<?>> enclosing = new ArrayList<>();

    private boolean hasAdditions;

    /** Counts the annotations with a version above 1, so that {@link Codec#since} can skip components without any. */
    private int versionMarks;

    private final Dialect dialect;

    private final int readerVersion;

    private RecordCodec(Dialect dialect, int readerVersion) {
        this.readerVersion = readerVersion;
        this.dialect = dialect;
    }

    /** Derives a strict codec for any type that a record's component may have. */
    static Codec<Object> ofComponent(Type type, String where, Dialect dialect) {
        return ofComponent(type, where, dialect, Integer.MAX_VALUE);
    }

    /** @param readerVersion an empty component of a later version is omitted, even if it thereby loses its order */
    static Codec<Object> ofComponent(Type type, String where, Dialect dialect, int readerVersion) {
        RecordCodec derivation = new RecordCodec(dialect, readerVersion);
        Codec<Object> layout = derivation.derive(type, where);
        return new EvolvingCodec<>(Object.class, layout, derivation.hasAdditions, true);
    }

    @SuppressWarnings("unchecked")
    static <T> Codec<T> of(Class<T> type) {
        if (!type.isRecord() && !(type.isInterface() && type.isSealed())) {
            throw new IllegalArgumentException(type.getName()
                    + " is neither a record nor a sealed interface. Use Codec.of or implement Codec for it instead."
                    + KOTLIN);
        }
        return (Codec<T>) CODECS.get(type);
    }

    @SuppressWarnings("unchecked")
    private Codec<Object> derive(Type type, String where) {
        Codec<?> codec = null;
        if (type instanceof ParameterizedType generic) {
            codec = deriveCollection(generic.getRawType(), generic.getActualTypeArguments(), where);
        } else if (type instanceof Class<?> plain) {
            boolean structured = plain.isRecord() || (plain.isInterface() && plain.isSealed());
            codec = structured
                    ? deriveStructure(plain)
                    : switch (dialect) {
                        case KEY, LENIENT_KEY -> KeyCodecs.forType(plain);
                        case MARKED_KEY -> KeyCodecs.markingForType(plain);
                        default -> ValueCodecs.forType(plain);
                    };
        }
        if (codec == null && isGeneric(type)) {
            throw new IllegalArgumentException(where + " has the type " + type.getTypeName()
                    + ", but a stored record or sealed interface cannot be generic."
                    + " Declare one without type parameters for each use");
        } else if (codec == null) {
            throw new IllegalArgumentException(where + " has the unsupported type " + type.getTypeName()
                    + ". Use primitives, strings, byte arrays, enums, UUID, BigDecimal, BigInteger, java.time values,"
                    + " Optional, List, Set, Map, records or sealed interfaces." + KOTLIN);
        }
        // The JIT compiler inlines a nested record only if its handles are constants.
        return codec instanceof DeferredRecord nested ? nested.composed() : (Codec<Object>) codec;
    }

    private static boolean isGeneric(Type type) {
        return type instanceof TypeVariable<?>
                || (type instanceof ParameterizedType generic
                        && generic.getRawType() instanceof Class<?> raw
                        && (raw.isRecord() || (raw.isInterface() && raw.isSealed())));
    }

    private @Nullable Codec<?> deriveCollection(Type collection, Type[] arguments, String where) {
        if (collection == List.class) {
            if (isEmptyRecord(arguments[0])) {
                throw new IllegalArgumentException(where + " is a list of records without data. Store a count instead");
            }
            Codec<List<Object>> list = new CollectionCodecs.ListOf<>(derive(arguments[0], where));
            return dialect.isModifiable() ? new ValueCollections.ModifiableList<>(list, dialect) : list;
        }
        if (collection == Set.class) {
            Codec<Object> elements = derive(arguments[0], where);
            return dialect.isValue()
                    ? new ValueCollections.OrderedSet<>(elements, arguments[0], dialect)
                    : inKey(new CollectionCodecs.SetOf<>(elements), arguments[0]);
        }
        if (collection == Map.class) {
            Codec<Object> keys = derive(arguments[0], where);
            Codec<Object> values = derive(arguments[1], where);
            return dialect.isValue()
                    ? new ValueCollections.OrderedMap<>(keys, values, arguments[0], dialect)
                    : inKey(new CollectionCodecs.MapOf<>(keys, values), arguments[0]);
        }
        return collection == Optional.class ? new CollectionCodecs.OptionalOf<>(derive(arguments[0], where)) : null;
    }

    private <C> Codec<C> inKey(Codec<C> setOrMap, Type key) {
        return dialect == Dialect.LENIENT_KEY ? new ValueCollections.ModifiableCopy<>(setOrMap, key) : setOrMap;
    }

    /** A list of these would take no bytes per element, so a corrupt length could exhaust the heap. */
    private boolean isEmptyRecord(Type type) {
        return type instanceof Class<?> plain
                && plain.isRecord()
                && Arrays.stream(plain.getRecordComponents()).allMatch(each -> sinceOf(each) != null);
    }

    private Codec<Object> deriveStructure(Class<?> type) {
        if (enclosing.contains(type)) {
            throw new IllegalArgumentException(
                    type.getName() + " contains itself. Recursive types are not supported; implement Codec for it");
        }
        enclosing.add(type);
        Codec<Object> codec = type.isRecord() ? deriveRecord(type) : new Variants(type);
        enclosing.remove(type);
        return codec;
    }

    private Codec<Object> deriveRecord(Class<?> type) {
        Tag tag = type.getAnnotation(Tag.class);
        int since = tag == null ? 1 : tag.since();
        if (since > 1) {
            versionMarks++;
        }
        try {
            List<Component> components = deriveComponents(type);
            Constructor<?> constructor = accessible(canonicalConstructor(type), type);
            return new DeferredRecord(() -> ComposedRecord.of(constructor, components, since));
        } catch (IllegalAccessException e) {
            throw new IllegalArgumentException(type.getName() + " is not accessible", e);
        }
    }

    static Constructor<?> canonicalConstructor(Class<?> type) {
        try {
            return type.getDeclaredConstructor(Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(type.getName() + " has no canonical constructor", e);
        }
    }

    /** Returns the annotation of a component, or else that of its parameter, where Kotlin puts it. */
    static @Nullable Since sinceOf(RecordComponent component) {
        Since own = component.getAnnotation(Since.class);
        if (own != null) {
            return own;
        }
        Class<?> type = component.getDeclaringRecord();
        int index = Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getName)
                .toList()
                .indexOf(component.getName());
        return canonicalConstructor(type).getParameters()[index].getAnnotation(Since.class);
    }

    private List<Component> deriveComponents(Class<?> type) throws IllegalAccessException {
        List<Component> components = new ArrayList<>();
        int previous = 0;
        for (RecordComponent component : type.getRecordComponents()) {
            Method accessor = accessible(component.getAccessor(), type);
            String where = type.getName() + "." + component.getName();
            int marksBefore = versionMarks;
            Codec<Object> codec = derive(component.getGenericType(), where);
            Since added = sinceOf(component);
            int since = added == null ? 0 : added.value();
            if (added != null) {
                if (since < 2) {
                    throw new IllegalArgumentException(
                            where + " has @Since(" + since + "). Use a version of at least 2");
                }
                codec = new ComposedRecord.Added(
                        components.size(),
                        since,
                        emptyValue(component.getType(), where),
                        codec,
                        dialect.isValue() && since <= readerVersion);
                hasAdditions = true;
                versionMarks++;
            }
            if (since < previous) {
                throw new IllegalArgumentException(where + " follows a component with @Since(" + previous
                        + "), which is newer. Append new components at the end of the record");
            }
            previous = since;
            Component derived = Component.of(where, accessor, codec, versionMarks > marksBefore);
            // An accessor's copy or read-only view would hide that a set or map is sorted.
            ValueShape shape = dialect.isValue() ? ValueShape.of(component.getGenericType()) : null;
            components.add(
                    shape != null
                                    && shape.contains(Set.class, Map.class)
                                    && ValueShape.fieldOf(component) instanceof Field field
                            ? derived.preferringSorted(field, shape)
                            : derived);
        }
        return components;
    }

    private static Object emptyValue(Class<?> type, String where) {
        if (type.isPrimitive()) {
            return Array.get(Array.newInstance(type, 1), 0);
        }
        return Stream.of("", Optional.empty(), List.of(), Set.of(), Map.of())
                .filter(type::isInstance)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(where + " has @Since, but its type has no"
                        + " empty value for older data. Use Optional<" + type.getSimpleName() + ">"));
    }

    static <A extends AccessibleObject> A accessible(A member, Class<?> type) {
        if (!member.trySetAccessible()) {
            throw new IllegalArgumentException(type.getName() + " is not accessible. Add \"opens "
                    + type.getPackageName() + " to io.zab;\" to its module-info.java");
        }
        return member;
    }

    private record Variant(int tag, Class<?> type, Codec<Object> codec) {}

    /** A sealed interface: the 16-bit tag of the record, then the record. */
    private final class Variants implements Codec<Object> {
        private final Class<?> type;
        private final Map<Integer, Variant> byTag = new HashMap<>();
        private final Map<Class<?>, Variant> byClass = new HashMap<>();

        Variants(Class<?> type) {
            this.type = type;
            addPermitted(type);
        }

        private void addPermitted(Class<?> sealed) {
            for (Class<?> permitted : sealed.getPermittedSubclasses()) {
                if (permitted.isInterface() && permitted.isSealed()) {
                    addPermitted(permitted);
                } else if (!byClass.containsKey(permitted)) {
                    add(permitted);
                }
            }
        }

        private void add(Class<?> permitted) {
            Tag tag = permitted.getAnnotation(Tag.class);
            if (!permitted.isRecord() || tag == null) {
                throw new IllegalArgumentException(permitted.getName()
                        + " must be a record with a @Tag, since it implements " + type.getName() + "." + KOTLIN);
            }
            if (tag.value() < 1 || tag.value() > 0xFFFF || tag.since() < 1) {
                throw new IllegalArgumentException(permitted.getName() + " has tag " + tag.value() + " and since "
                        + tag.since() + ". Use a tag from 1 to 65535 and a version of at least 1");
            }
            Variant variant = new Variant(tag.value(), permitted, deriveStructure(permitted));
            Variant other = byTag.put(tag.value(), variant);
            if (other != null) {
                throw new IllegalArgumentException(permitted.getName() + " and "
                        + other.type().getName() + " both have tag " + tag.value() + ". Give each record its own tag");
            }
            byClass.put(permitted, variant);
        }

        private Variant variantOf(Object value) {
            return Objects.requireNonNull(byClass.get(value.getClass()));
        }

        @Override
        public void write(Object value, DataOutput out) throws IOException {
            Variant variant = variantOf(value);
            out.writeShort(variant.tag());
            variant.codec().write(value, out);
        }

        @Override
        public Object read(DataInput in) throws IOException {
            int tag = in.readUnsignedShort();
            Variant variant = byTag.get(tag);
            if (variant == null) {
                throw new IOException(type.getName() + " has no record with tag " + tag);
            }
            return variant.codec().read(in);
        }

        @Override
        public int since(Object value) {
            return variantOf(value).codec().since(value);
        }
    }
}
