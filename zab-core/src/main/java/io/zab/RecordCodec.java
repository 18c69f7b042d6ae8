package io.zab;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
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
    /** The types whose codecs are being derived. Recursive types are rejected, so that decoding has a bounded depth. */
    private final List<Class<?>> enclosing = new ArrayList<>();

    private boolean hasAdditions;

    private RecordCodec() {}

    @SuppressWarnings("unchecked")
    static <T> Codec<T> of(Class<T> type) {
        if (!type.isRecord() && !(type.isInterface() && type.isSealed())) {
            throw new IllegalArgumentException(
                    type.getName() + " is neither a record nor a sealed interface. Implement Codec for it instead");
        }
        RecordCodec derivation = new RecordCodec();
        Codec<T> layout = (Codec<T>) derivation.derive(type, type.getName());
        return new EvolvingCodec<>(layout, derivation.hasAdditions, false);
    }

    @SuppressWarnings("unchecked")
    private Codec<Object> derive(Type type, String where) {
        Codec<?> codec = null;
        if (type instanceof ParameterizedType generic) {
            codec = deriveCollection(generic.getRawType(), generic.getActualTypeArguments(), where);
        } else if (type instanceof Class<?> plain) {
            boolean structured = plain.isRecord() || (plain.isInterface() && plain.isSealed());
            codec = structured ? deriveStructure(plain) : ValueCodecs.forType(plain);
        }
        if (codec == null) {
            throw new IllegalArgumentException(where + " has the unsupported type " + type.getTypeName()
                    + ". Use primitives, strings, byte arrays, enums, UUID, BigDecimal, BigInteger, java.time values,"
                    + " Optional, List, Set, Map, records or sealed interfaces");
        }
        return (Codec<Object>) codec;
    }

    private @Nullable Codec<?> deriveCollection(Type collection, Type[] arguments, String where) {
        if (collection == List.class) {
            if (isEmptyRecord(arguments[0])) {
                throw new IllegalArgumentException(where + " is a list of records without data. Store a count instead");
            }
            return new CollectionCodecs.ListOf<>(derive(arguments[0], where));
        }
        if (collection == Set.class) {
            return new CollectionCodecs.SetOf<>(derive(arguments[0], where));
        }
        if (collection == Map.class) {
            return new CollectionCodecs.MapOf<>(derive(arguments[0], where), derive(arguments[1], where));
        }
        return collection == Optional.class ? new CollectionCodecs.OptionalOf<>(derive(arguments[0], where)) : null;
    }

    /** A list of these would take no bytes per element, so a corrupt length could exhaust the heap. */
    private boolean isEmptyRecord(Type type) {
        return type instanceof Class<?> plain
                && plain.isRecord()
                && Arrays.stream(plain.getRecordComponents()).allMatch(each -> each.isAnnotationPresent(Since.class));
    }

    /**
     * A component that its record has gained.
     *
     * @param empty the value for bytes that lack the component
     */
    private record Addition(int since, Object empty) {
        static Addition of(Class<?> type, int since, String where) {
            if (since < 2) {
                throw new IllegalArgumentException(where + " has @Since(" + since + "). Use a version of at least 2");
            }
            if (type.isPrimitive()) {
                return new Addition(since, Array.get(Array.newInstance(type, 1), 0));
            }
            return new Addition(
                    since,
                    Stream.of("", Optional.empty(), List.of(), Set.of(), Map.of())
                            .filter(type::isInstance)
                            .findFirst()
                            .orElseThrow(() -> new IllegalArgumentException(where + " has @Since, but its type has no"
                                    + " empty value for older data. Use Optional<" + type.getSimpleName() + ">")));
        }
    }

    private Codec<Object> deriveStructure(Class<?> type) {
        if (enclosing.contains(type)) {
            throw new IllegalArgumentException(
                    type.getName() + " contains itself. Recursive types are not supported; implement Codec for it");
        }
        enclosing.add(type);
        Codec<Object> codec = type.isRecord() ? new Components(type) : new Variants(type);
        enclosing.remove(type);
        return codec;
    }

    /** A record: its original components in declaration order. The added ones go to {@link Additions}. */
    private final class Components implements Codec<Object> {
        private final Class<?> type;
        private final List<Method> accessors = new ArrayList<>();
        private final List<Codec<Object>> codecs = new ArrayList<>();
        /** Describes the last components. */
        private final List<Addition> additions = new ArrayList<>();

        private final int originals;
        private final Constructor<?> constructor;
        private final int since;

        Components(Class<?> type) {
            this.type = type;
            RecordComponent[] components = type.getRecordComponents();
            for (RecordComponent component : components) {
                accessors.add(accessible(component.getAccessor()));
                String where = type.getName() + "." + component.getName();
                codecs.add(derive(component.getGenericType(), where));
                Since added = component.getAnnotation(Since.class);
                int previous = additions.isEmpty()
                        ? 0
                        : additions.get(additions.size() - 1).since();
                if (added != null) {
                    additions.add(Addition.of(component.getType(), added.value(), where));
                    hasAdditions = true;
                }
                if ((added == null ? 0 : added.value()) < previous) {
                    throw new IllegalArgumentException(where + " follows a component with @Since(" + previous
                            + "), which is newer. Append new components at the end of the record");
                }
            }
            originals = components.length - additions.size();
            try {
                constructor = accessible(type.getDeclaredConstructor(
                        Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new)));
            } catch (NoSuchMethodException e) {
                throw new IllegalArgumentException(type.getName() + " has no canonical constructor", e);
            }
            Tag tag = type.getAnnotation(Tag.class);
            since = tag == null ? 1 : tag.since();
        }

        private <A extends AccessibleObject> A accessible(A member) {
            if (!member.trySetAccessible()) {
                throw new IllegalArgumentException(type.getName() + " is not accessible. Add \"opens "
                        + type.getPackageName() + " to io.zab;\" to its module-info.java");
            }
            return member;
        }

        @Override
        public void write(Object value, DataOutput out) throws IOException {
            if (out instanceof Additions.Output header) {
                int record = header.nextRecord();
                for (int i = originals; i < codecs.size(); i++) {
                    Object component = component(value, i);
                    if (!additions.get(i - originals).empty().equals(component)) {
                        header.add(record, i, codecs.get(i), component);
                    }
                }
            }
            for (int i = 0; i < originals; i++) {
                codecs.get(i).write(component(value, i), out);
            }
        }

        private Object component(Object value, int index) throws IOException {
            Method accessor = accessors.get(index);
            Object component;
            try {
                component = accessor.invoke(value);
            } catch (ReflectiveOperationException e) {
                throw new IOException("cannot read " + type.getName() + "." + accessor.getName(), e);
            }
            if (component == null) {
                throw new IOException(type.getName() + "." + accessor.getName() + " is null, which cannot be encoded");
            }
            return component;
        }

        @Override
        public Object read(DataInput in) throws IOException {
            Object[] values = new Object[codecs.size()];
            Additions.Input header = in instanceof Additions.Input input ? input : null;
            int record = header == null ? 0 : header.nextRecord();
            for (int i = originals; i < values.length; i++) {
                Object stored = header == null ? null : header.take(record, i, codecs.get(i));
                values[i] = stored == null ? additions.get(i - originals).empty() : stored;
            }
            for (int i = 0; i < originals; i++) {
                values[i] = codecs.get(i).read(in);
            }
            try {
                return constructor.newInstance(values);
            } catch (InvocationTargetException e) {
                if (e.getCause() instanceof Error error) {
                    throw error;
                }
                throw new IOException("the constructor of " + type.getName() + " threw " + e.getCause(), e.getCause());
            } catch (ReflectiveOperationException e) {
                throw new IOException("cannot construct " + type.getName(), e);
            }
        }

        @Override
        public int since(Object value) {
            int highest = since;
            for (int i = 0; i < codecs.size(); i++) {
                if (i >= originals || !accessors.get(i).getReturnType().isPrimitive()) {
                    try {
                        Object component = component(value, i);
                        highest = Math.max(highest, codecs.get(i).since(component));
                        if (i >= originals
                                && !additions.get(i - originals).empty().equals(component)) {
                            highest = Math.max(
                                    highest, additions.get(i - originals).since());
                        }
                    } catch (IOException e) {
                        throw new IllegalArgumentException(e.getMessage(), e);
                    }
                }
            }
            return highest;
        }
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
                throw new IllegalArgumentException(
                        permitted.getName() + " must be a record with a @Tag, since it implements " + type.getName());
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
