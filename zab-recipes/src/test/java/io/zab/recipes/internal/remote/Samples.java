package io.zab.recipes.internal.remote;

import io.zab.Tag;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Builds values of the records that clients and servers exchange. */
public final class Samples {
    /** Chooses a value for a component of a plain type, or the record for a sealed one. Null asks for the default. */
    public interface Chooser {
        Object choose(Class<?> type, String component);
    }

    private Samples() {}

    public static List<Class<?>> recordsOf(Class<?> type) {
        return type.isRecord()
                ? List.of(type)
                : Arrays.stream(type.getPermittedSubclasses())
                        .flatMap(each -> recordsOf(each).stream())
                        .sorted(Comparator.comparingInt(
                                each -> each.getAnnotation(Tag.class).value()))
                        .toList();
    }

    /** The defaults depend on the components' names, so that two swapped components give other bytes. */
    public static Object of(Type type, String name, Chooser chooser) {
        if (type instanceof ParameterizedType generic) {
            Object first = of(generic.getActualTypeArguments()[0], name, chooser);
            if (generic.getRawType() == Map.class) {
                return Map.of(first, of(generic.getActualTypeArguments()[1], name, chooser));
            }
            return generic.getRawType() == List.class ? List.of(first) : Optional.of(first);
        }
        Class<?> plain = (Class<?>) type;
        Object chosen = chooser.choose(plain, name);
        int number = 1 + Math.floorMod(name.hashCode(), 251);
        if (plain.isInterface()) {
            return of(chosen != null ? (Class<?>) chosen : recordsOf(plain).get(0), name, chooser);
        } else if (chosen != null) {
            return chosen;
        } else if (plain.isRecord()) {
            return construct(plain, chooser);
        } else if (plain.isEnum()) {
            return plain.getEnumConstants()[0];
        }
        return Map.<Class<?>, Object>of(
                        int.class,
                        number,
                        Integer.class,
                        number,
                        long.class,
                        (long) number,
                        Long.class,
                        (long) number,
                        boolean.class,
                        number % 2 == 0,
                        String.class,
                        name,
                        byte[].class,
                        new byte[] {(byte) number},
                        UUID.class,
                        new UUID(1, number))
                .get(plain);
    }

    private static Object construct(Class<?> type, Chooser chooser) {
        List<RecordComponent> components = List.of(type.getRecordComponents());
        try {
            var constructor = type.getDeclaredConstructor(
                    components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return constructor.newInstance(components.stream()
                    .map(each -> of(each.getGenericType(), each.getName(), chooser))
                    .toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
