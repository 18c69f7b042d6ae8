package io.zab.testkit.internal;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls the public methods of libraries on which the testkit does not depend. */
final class PublicMethods {
    private static final ClassValue<Map<String, Optional<Method>>> METHODS = new ClassValue<>() {
        @Override
        protected Map<String, Optional<Method>> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    private PublicMethods() {}

    /** Returns a class, its superclasses and its interfaces. */
    static Stream<Class<?>> supertypes(Class<?> type) {
        Stream<Class<?>> parents =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), parents.flatMap(PublicMethods::supertypes))
                .distinct();
    }

    static boolean has(Object owner, String name) {
        return find(owner.getClass(), name, 0).isPresent();
    }

    static Object call(Object owner, String name, Object... arguments) {
        return Objects.requireNonNull(callNullable(owner, name, arguments), name);
    }

    static @Nullable Object callNullable(Object owner, String name, Object... arguments) {
        try {
            return find(owner.getClass(), name, arguments.length).orElseThrow().invoke(owner, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Also searches the supertypes, because a named module hides the methods of a class that is not public. */
    private static Optional<Method> find(Class<?> owner, String name, int arity) {
        return METHODS.get(owner)
                .computeIfAbsent(
                        arity == 0 ? name : name + "/" + arity,
                        _ -> supertypes(owner)
                                .flatMap(type -> Stream.of(type.getMethods()))
                                .filter(method -> method.getName().equals(name) && method.getParameterCount() == arity)
                                .filter(Method::trySetAccessible)
                                .findFirst());
    }
}
