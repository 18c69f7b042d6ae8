package io.zab;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.AccessibleObject;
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

/** Derives codecs for records and sealed interfaces by reflection. See {@link Codec#records}. */
final class RecordCodec {
    /** The types whose codecs are being derived. Recursive types are rejected, so that decoding has a bounded depth. */
    private final List<Class<?>> enclosing = new ArrayList<>();

    private RecordCodec() {}

    @SuppressWarnings("unchecked")
    static <T> Codec<T> of(Class<T> type) {
        if (!type.isRecord() && !(type.isInterface() && type.isSealed())) {
            throw new IllegalArgumentException(
                    type.getName() + " is neither a record nor a sealed interface. Implement Codec for it instead");
        }
        return (Codec<T>) new RecordCodec().derive(type, type.getName());
    }

    @SuppressWarnings("unchecked")
    private Codec<Object> derive(Type type, String where) {
        Codec<?> codec = null;
        if (type instanceof ParameterizedType generic && generic.getRawType() == List.class) {
            Type element = generic.getActualTypeArguments()[0];
            if (isEmptyRecord(element)) {
                throw new IllegalArgumentException(where + " is a list of records without data. Store a count instead");
            }
            codec = ValueCodecs.listOf(derive(element, where));
        } else if (type instanceof Class<?> plain) {
            boolean structured = plain.isRecord() || (plain.isInterface() && plain.isSealed());
            codec = structured ? deriveStructure(plain) : ValueCodecs.forType(plain);
        }
        if (codec == null) {
            throw new IllegalArgumentException(where + " has the unsupported type " + type.getTypeName()
                    + ". Use primitives, strings, byte arrays, enums, lists, records or sealed interfaces");
        }
        return (Codec<Object>) codec;
    }

    /** A list of these would take no bytes per element, so a corrupt length could exhaust the heap. */
    private boolean isEmptyRecord(Type type) {
        return type instanceof Class<?> plain && plain.isRecord() && plain.getRecordComponents().length == 0;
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

    /** A record: its components in declaration order. */
    private final class Components implements Codec<Object> {
        private final Class<?> type;
        private final List<Method> accessors = new ArrayList<>();
        private final List<Codec<Object>> codecs = new ArrayList<>();
        private final Constructor<?> constructor;
        private final int since;

        Components(Class<?> type) {
            this.type = type;
            RecordComponent[] components = type.getRecordComponents();
            for (RecordComponent component : components) {
                accessors.add(accessible(component.getAccessor()));
                codecs.add(derive(component.getGenericType(), type.getName() + "." + component.getName()));
            }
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
            for (int i = 0; i < codecs.size(); i++) {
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
            for (int i = 0; i < values.length; i++) {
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
                if (!accessors.get(i).getReturnType().isPrimitive()) {
                    try {
                        highest = Math.max(highest, codecs.get(i).since(component(value, i)));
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
