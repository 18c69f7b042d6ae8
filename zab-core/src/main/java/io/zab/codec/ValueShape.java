package io.zab.codec;

import io.zab.Codec;
import io.zab.codec.RecordCodec.Dialect;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the parts of a replicated record's value that can change in place: its lists, sets, maps and byte arrays. Immutable. */
public final class ValueShape {
    // Typical sizes on a heap with compressed pointers.
    private static final int OBJECT_BYTES = 16;
    private static final int LEAF_BYTES = 24;
    private static final int POINTER_BYTES = 4;
    private static final int LIST_BYTES = 40;
    private static final int TABLE_BYTES = 80;
    private static final int NODE_BYTES = 48;
    private static final int TRACKER_BYTES = 64;

    /** The wrappers of {@code Collections} may be synchronized, or hide a concurrent collection. */
    private static final List<String> THREAD_SAFE_CLASSES =
            List.of("java.util.concurrent.", "java.util.Collections$", "java.util.Vector", "java.util.Hashtable");

    private static final ClassValue<Boolean> THREAD_SAFE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return THREAD_SAFE_CLASSES.stream().anyMatch(type.getName()::startsWith)
                    || (type.getSuperclass() instanceof Class<?> parent && get(parent));
        }
    };

    private static final List<String> UNMODIFIABLE_CLASSES = List.of(
            "java.util.ImmutableCollections$",
            "java.util.Collections$Unmodifiable",
            "java.util.Collections$Empty",
            "java.util.Collections$Singleton",
            "java.util.Collections$CopiesList",
            "kotlin.collections.Empty");

    private static final ClassValue<Boolean> UNMODIFIABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return UNMODIFIABLE_CLASSES.stream().anyMatch(type.getName()::startsWith);
        }
    };

    /** Receives the parts of a value, the outer ones first. */
    public interface Visitor {
        /**
         * Returns whether to visit the parts within this one.
         *
         * @param part a collection, a map, a byte array, or a record whose fields are not accessible
         */
        boolean visit(Object part, ValueShape shape);
    }

    private enum Kind {
        LEAF,
        BYTES,
        OPTIONAL,
        COLLECTION,
        MAP,
        RECORD,
        SEALED
    }

    private final Type type;
    private final Class<?> raw;
    private final Kind kind;

    /** The shapes of the type's arguments, components or permitted types. */
    private final ValueShape[] children;

    /** The field that holds this value within its record, if that is accessible. */
    private final @Nullable Field field;

    private final boolean mutable;

    /** Whether it is or contains a record with a field that is not accessible. */
    private final boolean opaque;

    private ValueShape(Type type, @Nullable Field field) {
        this.type = type;
        this.raw = (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
        this.kind = kindOf(raw);
        this.field = field;
        this.children = childrenOf(type).toArray(ValueShape[]::new);
        this.mutable = kind == Kind.BYTES
                || kind == Kind.COLLECTION
                || kind == Kind.MAP
                || Arrays.stream(children).anyMatch(ValueShape::isMutable);
        this.opaque =
                Arrays.stream(children).anyMatch(child -> child.opaque || (kind == Kind.RECORD && child.field == null));
    }

    /** Describes a type that {@link RecordCodec} has accepted. */
    static ValueShape of(Type type) {
        return new ValueShape(type, null);
    }

    private static Kind kindOf(Class<?> raw) {
        if (raw.isRecord()) {
            return Kind.RECORD;
        } else if (raw.isInterface()) {
            return raw.isSealed() ? Kind.SEALED : raw == Map.class ? Kind.MAP : Kind.COLLECTION;
        }
        return raw == Optional.class ? Kind.OPTIONAL : raw == byte[].class ? Kind.BYTES : Kind.LEAF;
    }

    private static Stream<ValueShape> childrenOf(Type type) {
        return switch (type) {
            case ParameterizedType generic ->
                Arrays.stream(generic.getActualTypeArguments()).map(ValueShape::of);
            case Class<?> plain
            when plain.isRecord() ->
                Arrays.stream(plain.getRecordComponents())
                        .map(component -> new ValueShape(component.getGenericType(), fieldOf(component)));
            case Class<?> plain
            when plain.isInterface() ->
                Arrays.stream(plain.getPermittedSubclasses()).map(ValueShape::of);
            default -> Stream.empty();
        };
    }

    /** Returns null if a module exports only the accessor, or a shrinker has renamed the field. */
    static @Nullable Field fieldOf(RecordComponent component) {
        try {
            Field field = component.getDeclaringRecord().getDeclaredField(component.getName());
            return field.trySetAccessible() ? field : null;
        } catch (NoSuchFieldException _) {
            return null;
        }
    }

    private static @Nullable Object read(Field accessible, Object record) {
        try {
            return accessible.get(record);
        } catch (IllegalAccessException e) {
            throw new LinkageError(accessible + " is not accessible", e);
        }
    }

    /** Returns whether a value of this type can have a part that changes in place. */
    public boolean isMutable() {
        return mutable;
    }

    /** Returns whether this type is, or contains, one of these. */
    boolean contains(Class<?>... types) {
        return List.of(types).contains(raw) || Arrays.stream(children).anyMatch(child -> child.contains(types));
    }

    boolean containsRecord() {
        return kind == Kind.RECORD || Arrays.stream(children).anyMatch(ValueShape::containsRecord);
    }

    /** Returns whether a part refuses every change, although its elements may not. */
    public static boolean isUnmodifiable(Object part) {
        return UNMODIFIABLE.get(part.getClass());
    }

    /** Skips what is null or has another type, which the value's codec refuses. */
    public void visitParts(@Nullable Object value, Visitor visitor) {
        if (!mutable || value == null || !raw.isInstance(value)) {
            return;
        }
        switch (kind) {
            case OPTIONAL -> children[0].visitParts(((Optional<?>) value).orElse(null), visitor);
            case RECORD -> visitFields(value, visitor);
            case SEALED -> {
                for (ValueShape variant : children) {
                    variant.visitParts(value, visitor);
                }
            }
            default -> {
                if (visitor.visit(value, this)) {
                    visitElements(ChangeTracker.unwrap(value), visitor);
                }
            }
        }
    }

    /** An accessor may return a copy or a read-only view of a collection that the record's methods change. */
    private void visitFields(Object record, Visitor visitor) {
        for (ValueShape component : children) {
            if (component.mutable && component.field == null) {
                var _ = visitor.visit(record, this);
            } else if (component.mutable && component.field instanceof Field accessible) {
                component.visitParts(read(accessible, record), visitor);
            }
        }
    }

    /** Returns whether a value is or contains a sorted set or map. */
    boolean hasSortedPart(Object value) {
        boolean[] found = {false};
        visitParts(value, (part, _) -> {
            found[0] |= ValueCollections.isSorted(part);
            return !found[0] && isRepeatable(ChangeTracker.unwrap(part));
        });
        return found[0];
    }

    private void visitElements(Object part, Visitor visitor) {
        for (int index = 0; index < children.length; index++) {
            if (children[index].mutable) {
                for (Object element : elementsOf(part, index)) {
                    children[index].visitParts(element, visitor);
                }
            }
        }
    }

    private Collection<?> elementsOf(Object part, int argument) {
        return kind == Kind.COLLECTION
                ? (Collection<?>) part
                : argument == 0 ? ((Map<?, ?>) part).keySet() : ((Map<?, ?>) part).values();
    }

    // ---- Estimating the heap

    /** Estimates the heap that a decoded value takes. Its stored length stands for the fields that are not accessible. */
    long heapBytes(Object value, int storedBytes) {
        return bytesOf(value) + (opaque ? storedBytes : 0);
    }

    private long bytesOf(@Nullable Object value) {
        if (!raw.isInstance(value) || value == null) {
            return 0;
        }
        return switch (kind) {
            case LEAF -> bytesOfLeaf(value);
            case BYTES -> bytesOfArray(((byte[]) value).length);
            case OPTIONAL ->
                ((Optional<?>) value)
                        .map(present -> OBJECT_BYTES + children[0].bytesOf(present))
                        .orElse(0L);
            case COLLECTION, MAP ->
                (ChangeTracker.isTracked(value) ? TRACKER_BYTES : 0) + bytesOfCollection(ChangeTracker.unwrap(value));
            case RECORD -> bytesOfRecord(value);
            case SEALED ->
                Arrays.stream(children)
                        .mapToLong(variant -> variant.bytesOf(value))
                        .max()
                        .orElse(0);
        };
    }

    /** The JVM shares enum constants and small boxes. */
    private static long bytesOfLeaf(Object leaf) {
        return switch (leaf) {
            case Enum<?> _, Boolean _, Byte _ -> 0;
            case Short _, Integer _ -> isCached(((Number) leaf).longValue()) ? 0 : OBJECT_BYTES;
            case Long number -> isCached(number) ? 0 : LEAF_BYTES;
            case Character character -> isCached(character) ? 0 : OBJECT_BYTES;
            case Float _ -> OBJECT_BYTES;
            case String text -> LEAF_BYTES + bytesOfArray(text.length());
            default -> LEAF_BYTES;
        };
    }

    private static boolean isCached(long number) {
        return number >= Byte.MIN_VALUE && number <= Byte.MAX_VALUE;
    }

    private static long bytesOfArray(int length) {
        return (OBJECT_BYTES + 7L + length) & -8;
    }

    private long bytesOfRecord(Object record) {
        long bytes = OBJECT_BYTES;
        for (ValueShape component : children) {
            bytes += component.raw == long.class || component.raw == double.class ? Long.BYTES : POINTER_BYTES;
            if (!component.raw.isPrimitive() && component.field instanceof Field accessible) {
                bytes += component.bytesOf(read(accessible, record));
            }
        }
        return bytes;
    }

    private long bytesOfCollection(Object part) {
        if (part instanceof EnumSet) {
            return LIST_BYTES;
        }
        long size = elementsOf(part, 0).size();
        long bytes = part instanceof List || part instanceof EnumMap
                ? LIST_BYTES + size * POINTER_BYTES
                : TABLE_BYTES + size * NODE_BYTES;
        for (int index = 0; index < children.length && isRepeatable(part); index++) {
            for (Object element : elementsOf(part, index)) {
                bytes += children[index].bytesOf(element);
            }
        }
        return bytes;
    }

    // ---- Comparing a part with its earlier self

    /**
     * Returns a collection's shallow copy or an array's hash. Returns null if reading the part could have a side effect, or if
     * another thread may change it.
     */
    public @Nullable Object contentsOf(Object part) {
        if (kind == Kind.BYTES) {
            return Arrays.hashCode((byte[]) part);
        } else if (kind == Kind.RECORD || !isRepeatable(part) || THREAD_SAFE.get(part.getClass())) {
            return null;
        }
        try {
            return kind == Kind.MAP ? keysAndValuesOf((Map<?, ?>) part) : ((Collection<?>) part).toArray();
        } catch (ConcurrentModificationException _) {
            return null; // A sublist is invalid once its list has changed.
        }
    }

    /** Another class may stand for a cursor, which can be iterated only once, or for more elements than fit the heap. */
    private static boolean isRepeatable(Object part) {
        return part.getClass().getClassLoader() == null || part instanceof Cloneable;
    }

    private static Object[] keysAndValuesOf(Map<?, ?> map) {
        List<Object> contents = new ArrayList<>(2 * map.size());
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            contents.add(entry.getKey());
            contents.add(entry.getValue());
        }
        return contents.toArray();
    }

    /** Returns whether two results of {@link #contentsOf} have the same bytes, unless a part within them has changed. */
    @SuppressWarnings("ReferenceEquality")
    public boolean areSame(Object first, Object second) {
        if (kind == Kind.BYTES) {
            return first.equals(second);
        }
        Object[] before = (Object[]) first;
        Object[] after = (Object[]) second;
        boolean same = before.length == after.length;
        for (int argument = 0; same && argument < children.length; argument++) {
            Codec<Object> codec = null;
            for (int at = argument; same && at < before.length; at += children.length) {
                if (before[at] != after[at]) {
                    codec = codec != null ? codec : RecordCodec.ofComponent(children[argument].type, "", Dialect.VALUE);
                    same = haveSameBytes(codec, before[at], after[at]);
                }
            }
        }
        return same;
    }

    private static boolean haveSameBytes(Codec<Object> codec, @Nullable Object first, @Nullable Object second) {
        try {
            return first != null && second != null && Arrays.equals(codec.encode(first), codec.encode(second));
        } catch (IOException _) {
            return false;
        }
    }
}
