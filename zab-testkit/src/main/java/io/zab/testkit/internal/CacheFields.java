package io.zab.testkit.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the fields of a library's object that may be computed lazily: those that can change, and that its {@code equals} ignores. */
final class CacheFields {
    private CacheFields() {}

    /** Returns each changeable field without which a copy still equals {@code value}. That includes the empty ones. */
    static List<Field> of(Object value) {
        Class<?> type = value.getClass();
        if (type.isRecord() || !LibraryObjects.hasOwnHash(type)) {
            return List.of();
        }
        List<Field> fields = LibraryObjects.fieldsOf(type);
        List<Field> caches = new ArrayList<>(fields);
        caches.removeIf(field -> !canChange(field));
        // The first comparison also fills the caches that equals uses, so the result is the same for equal objects.
        if (caches.isEmpty() || !equalsCopy(value, fields, null)) {
            return List.of();
        }
        caches.removeIf(field -> !equalsCopy(value, fields, field));
        return caches;
    }

    private static boolean canChange(Field field) {
        return !Modifier.isFinal(field.getModifiers())
                || Map.class.isAssignableFrom(field.getType())
                || field.getType().getPackageName().equals("java.util.concurrent.atomic");
    }

    private static boolean equalsCopy(Object value, List<Field> fields, @Nullable Field omitted) {
        try {
            Field unsafe = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
            unsafe.setAccessible(true);
            Object copy = PublicMethods.call(unsafe.get(null), "allocateInstance", value.getClass());
            for (Field field : fields) {
                if (!field.equals(omitted)) {
                    field.setAccessible(true);
                    field.set(copy, field.get(value));
                }
            }
            return value.equals(copy);
        } catch (ReflectiveOperationException | RuntimeException | AssertionError | StackOverflowError _) {
            return false; // Either equals needs the omitted field, or nothing is known about the fields.
        }
    }
}
