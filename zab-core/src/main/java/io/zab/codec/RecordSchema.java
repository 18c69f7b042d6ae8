package io.zab.codec;

import io.zab.Since;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** The components of a replicated record, which are maps and sets, and its constructor. Immutable. */
public final class RecordSchema<S> {
    private static final List<Class<?>> UNSORTED = List.of(Map.class, Set.class);
    private static final List<Class<?>> SORTED =
            List.of(SortedMap.class, NavigableMap.class, SortedSet.class, NavigableSet.class);

    private final Class<S> type;
    private final Constructor<?> constructor;
    private final List<MapCodec> maps;
    private final LayoutNode layout;
    private final int version;

    private RecordSchema(Class<S> type, List<MapCodec> maps) {
        this.type = type;
        this.constructor = RecordCodec.accessible(RecordCodec.canonicalConstructor(type), type);
        this.maps = List.copyOf(maps);
        this.layout = LayoutNode.describeMaps(type);
        this.version = layout.highestVersion();
    }

    /** @throws IllegalArgumentException with each component that cannot be replicated, and its replacement */
    public static <S> RecordSchema<S> of(Class<S> type) {
        if (!type.isRecord()) {
            throw new IllegalArgumentException(
                    type.getName() + " is not a record. Declare a record of maps and sets." + RecordCodec.KOTLIN);
        }
        List<MapCodec> maps = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        int previous = 1;
        for (RecordComponent component : type.getRecordComponents()) {
            String name = type.getSimpleName() + "." + component.getName();
            Since added = RecordCodec.sinceOf(component);
            int since = added == null ? 1 : added.value();
            if (added != null && since < 2) {
                problems.add(name + " has @Since(" + since + "). Use a version of at least 2");
            } else if (since < previous) {
                problems.add(name + " follows a component with @Since(" + previous
                        + "), which is newer. Append new components at the end of the record");
            }
            previous = Math.max(previous, since);
            try {
                maps.add(derive(name, since, component));
            } catch (IllegalArgumentException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(
                    type.getName() + " cannot be replicated:\n- " + String.join("\n- ", problems));
        }
        return new RecordSchema<>(type, maps);
    }

    private static MapCodec derive(String name, int since, RecordComponent component) {
        Class<?> declared = component.getType();
        if (!UNSORTED.contains(declared) && !SORTED.contains(declared)) {
            throw new IllegalArgumentException(name + " has the type " + declared.getSimpleName()
                    + ", but a component must be a Map, SortedMap, NavigableMap, Set, SortedSet or NavigableSet. "
                    + replacementOf(declared));
        }
        if (!(component.getGenericType() instanceof ParameterizedType generic)) {
            throw new IllegalArgumentException(name + " is a raw " + declared.getSimpleName() + ". Add type arguments");
        }
        Type[] arguments = generic.getActualTypeArguments();
        MapCodec map = new MapCodec(
                name, since, SORTED.contains(declared), arguments[0], arguments.length == 2 ? arguments[1] : null);
        String problem = SORTED.contains(declared) ? whyUnsortable(arguments[0]) : null;
        if (problem != null) {
            throw new IllegalArgumentException(
                    name + " is sorted, but " + problem + ", or declare it as a " + (map.isSet() ? "Set" : "Map"));
        }
        return map;
    }

    private static String replacementOf(Class<?> declared) {
        for (Class<?> allowed : List.of(NavigableMap.class, Map.class, NavigableSet.class, Set.class)) {
            if (allowed.isAssignableFrom(declared)) {
                return "Declare it as a " + allowed.getSimpleName();
            }
        }
        if (Collection.class.isAssignableFrom(declared) || declared.isArray()) {
            return "Use a NavigableMap<Long, E> from each position to its element";
        }
        boolean number = declared.isPrimitive()
                ? declared != boolean.class && declared != char.class
                : Number.class.isAssignableFrom(declared);
        return number
                ? "Use a map of counters, such as Map<String, Long>, and change it with merge"
                : "Store it as the value of a map, under a fixed key";
    }

    /** Returns why zab cannot give a key the order that its user expects, with the replacement, or null. */
    private static @Nullable String whyUnsortable(Type key) {
        if (!(key instanceof Class<?> plain)) {
            return key.getTypeName() + " has no natural order. Use numbers, strings, times, UUIDs or a record of those";
        } else if (plain.isEnum()) {
            return "the order of the enum " + plain.getSimpleName()
                    + " could change with a release. Use a number or a string in its place";
        } else if (!plain.isRecord()) {
            return KeyCodecs.isOrdered(plain)
                    ? null
                    : plain.getSimpleName()
                            + " has no natural order. Use numbers, strings, times, UUIDs or a record of those";
        } else if (Comparable.class.isAssignableFrom(plain)) {
            return "zab never calls " + plain.getSimpleName() + ".compareTo, which could change with a release."
                    + " Use a record that is not Comparable, whose components are then compared in their order";
        }
        for (RecordComponent component : plain.getRecordComponents()) {
            String problem = RecordCodec.sinceOf(component) == null
                    ? whyUnsortable(component.getGenericType())
                    : "the added component " + plain.getSimpleName() + "." + component.getName()
                            + " has no place in the order of the stored keys. Add a component with a new type of key";
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    public List<MapCodec> maps() {
        return maps;
    }

    public CodecLayout layout() {
        return new CodecLayout(layout);
    }

    /** Returns the highest version in the record's types. */
    public int version() {
        return version;
    }

    /** Runs the record's constructor, and passes on what it throws. */
    public S create(Object[] components) {
        try {
            return type.cast(constructor.newInstance(components));
        } catch (ReflectiveOperationException e) {
            throw switch (e.getCause()) {
                case RuntimeException thrown -> thrown;
                case null, default -> new IllegalStateException("The constructor of " + type.getName() + " failed", e);
            };
        }
    }

    /** @throws IllegalArgumentException if the constructor replaces one of these components, which would lose its writes */
    @SuppressWarnings("ReferenceEquality")
    public void requireKept(Object[] components) {
        S created = create(components);
        List<String> replaced = new ArrayList<>();
        RecordComponent[] declared = type.getRecordComponents();
        for (int index = 0; index < declared.length; index++) {
            if (valueOf(declared[index], created) != components[index]) {
                replaced.add(declared[index].getName());
            }
        }
        if (!replaced.isEmpty()) {
            throw new IllegalArgumentException(
                    "The constructor of " + type.getName() + " copies or replaces " + String.join(", ", replaced)
                            + ", so no change would be replicated. Keep the maps that zab passes");
        }
    }

    /** Returns the map or set that an instance was created with. */
    public @Nullable Object componentOf(S record, int position) {
        return valueOf(type.getRecordComponents()[position], record);
    }

    /** Prefers the field, because an accessor may rightly return a read-only view. A module may export only the accessor. */
    private @Nullable Object valueOf(RecordComponent component, S record) {
        try {
            Field field = type.getDeclaredField(component.getName());
            return field.trySetAccessible()
                    ? field.get(record)
                    : RecordCodec.accessible(component.getAccessor(), type).invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("Cannot read " + type.getName() + "." + component.getName(), e);
        }
    }
}
