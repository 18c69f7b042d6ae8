package io.zab.testkit.internal.exhaustive;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Deep-copies an object graph by reflection, so that the search can branch without the peer supporting copies. Throws
 * for a class that it does not know how to copy.
 */
final class Copier {
    private final ClassLayouts layouts;
    private final Map<Class<?>, Constructor<?>> blank = new HashMap<>();
    private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();

    Copier(ClassLayouts layouts) {
        this.layouts = layouts;
    }

    /** Returns a copy that shares no mutable state with {@code root}. */
    <T> T copy(T root) {
        copies.clear();
        @SuppressWarnings("unchecked")
        T copy = (T) copyOf(root);
        copies.clear();
        return copy;
    }

    private Object copyOf(Object from) {
        ClassLayout layout = layouts.get(from.getClass());
        return switch (layout.kind) {
            case VALUE -> from;
            case OBJECT -> object(from, layout);
            case BUILT -> built(from, layout);
            case COLLECTION -> collection((Collection<?>) from);
            case MAP -> map((Map<?, ?>) from);
            case ARRAY -> array(from);
        };
    }

    private @Nullable Object copyOrNull(@Nullable Object from) {
        return from == null ? null : copyOf(from);
    }

    private Object object(Object from, ClassLayout layout) {
        Object known = copies.get(from);
        if (known != null) {
            return known;
        }
        try {
            Object to = blank(layout.type).newInstance();
            copies.put(from, to);
            for (Field field : layout.fields) {
                Class<?> type = field.getType();
                if (type == long.class) {
                    field.setLong(to, field.getLong(from));
                } else if (type == int.class) {
                    field.setInt(to, field.getInt(from));
                } else if (type == boolean.class) {
                    field.setBoolean(to, field.getBoolean(from));
                } else if (type.isPrimitive()) {
                    field.set(to, field.get(from));
                } else {
                    field.set(to, copyOrNull(field.get(from)));
                }
            }
            return to;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot copy a " + layout.type.getName(), e);
        }
    }

    /**
     * Returns a constructor that skips the class's own constructors, as deserialization does. Uses reflection because
     * the compiler warns about any direct use of this factory.
     */
    private Constructor<?> blank(Class<?> type) {
        return blank.computeIfAbsent(type, key -> {
            try {
                Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
                return (Constructor<?>) factory.getMethod(
                                "newConstructorForSerialization", Class.class, Constructor.class)
                        .invoke(
                                factory.getMethod("getReflectionFactory").invoke(null),
                                key,
                                Object.class.getDeclaredConstructor());
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Cannot instantiate a " + key.getName(), e);
            }
        });
    }

    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    private Object built(Object from, ClassLayout layout) {
        if (layout.fields.length == 0) {
            return from;
        }
        try {
            Object[] values = new Object[layout.fields.length];
            boolean changed = false;
            for (int i = 0; i < values.length; i++) {
                Object value = layout.fields[i].get(from);
                Object copy = layout.fields[i].getType().isPrimitive() ? value : copyOrNull(value);
                values[i] = copy;
                changed |= copy != value;
            }
            return changed ? layout.build(values) : from;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("Cannot copy a " + layout.type.getName(), e);
        }
    }

    private Object collection(Collection<?> from) {
        return switch (from) {
            case SortedSet<?> set -> new TreeSet<>(set);
            case ArrayDeque<?> _ -> elements(from, new ArrayDeque<>(from.size() + 1));
            case LinkedHashSet<?> _ -> elements(from, new LinkedHashSet<>());
            case HashSet<?> _ -> elements(from, new HashSet<>());
            case ArrayList<?> _ -> elements(from, new ArrayList<>(from.size()));
            case List<?> _ -> unmodifiable(from);
            default ->
                throw new IllegalStateException(
                        "No copy rule for " + from.getClass().getName());
        };
    }

    private Object elements(Collection<?> from, Collection<Object> to) {
        for (Object one : from) {
            to.add(copyOf(one));
        }
        return to;
    }

    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    private Object unmodifiable(Collection<?> from) {
        List<Object> to = new ArrayList<>(from.size());
        boolean changed = false;
        for (Object one : from) {
            Object copy = copyOf(one);
            to.add(copy);
            changed |= copy != one;
        }
        return changed ? List.copyOf(to) : from;
    }

    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    private Object map(Map<?, ?> from) {
        Map<Object, Object> to = switch (from) {
            case SortedMap<?, ?> _ -> new TreeMap<>(from);
            case LinkedHashMap<?, ?> _ -> new LinkedHashMap<>(from);
            case HashMap<?, ?> _ -> new HashMap<>(from);
            default ->
                throw new IllegalStateException(
                        "No copy rule for " + from.getClass().getName());
        };
        to.replaceAll((key, value) -> {
            if (copyOf(key) != key) {
                throw new IllegalStateException("Cannot copy a map with a mutable key: " + key);
            }
            return copyOf(value);
        });
        return to;
    }

    private Object array(Object from) {
        int length = Array.getLength(from);
        if (from instanceof Object[] objects) {
            Object[] to = objects.clone();
            for (int i = 0; i < length; i++) {
                to[i] = copyOrNull(to[i]);
            }
            return to;
        }
        Object to = Array.newInstance(from.getClass().getComponentType(), length);
        System.arraycopy(from, 0, to, 0, length);
        return to;
    }
}
