package io.zab.testkit.internal;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognises the callbacks that belong to one node, which no snapshot holds. */
final class LocalCallbacks {
    private static final ClassValue<Boolean> LISTENERS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return !LibraryObjects.hasOwnHash(type)
                    && PublicMethods.supertypes(type).anyMatch(LocalCallbacks::isListenerType);
        }
    };

    private LocalCallbacks() {}

    static boolean isLambdaOrFuture(@Nullable Object value) {
        return value != null && (value instanceof Future || value.getClass().isSynthetic());
    }

    /** Returns whether it has a listener's type and is compared by identity, which excludes records. */
    static boolean isListener(@Nullable Object value) {
        return value != null && LISTENERS.get(value.getClass());
    }

    private static boolean isListenerType(Class<?> type) {
        if (!Modifier.isAbstract(type.getModifiers()) || type.isSealed()) {
            return false;
        }
        if (type.isAnnotationPresent(FunctionalInterface.class)
                || type.getName().matches(".*(Listener|Observer|Watcher|Subscriber|Callback|Handler)")) {
            return true;
        }
        // Data has interfaces with one method too: Comparable, Closeable, a getter, or one that writes to a stream.
        List<Method> methods = Stream.of(type.getMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .toList();
        return type.isInterface() && methods.size() == 1 && receivesEvents(methods.getFirst());
    }

    private static boolean receivesEvents(Method method) {
        return method.getReturnType() == void.class
                && !method.getDeclaringClass().getName().startsWith("java.")
                && Stream.of(method.getParameterTypes())
                        .noneMatch(type -> type.getPackageName().matches("java\\.n?io"));
    }
}
