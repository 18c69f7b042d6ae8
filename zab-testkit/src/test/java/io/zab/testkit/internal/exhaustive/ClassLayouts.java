package io.zab.testkit.internal.exhaustive;

/** Caches the shape of each class. */
final class ClassLayouts extends ClassValue<ClassLayout> {
    @Override
    protected ClassLayout computeValue(Class<?> type) {
        return ClassLayout.of(type);
    }
}
