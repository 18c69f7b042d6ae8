package io.zab.testkit.exhaustive;

/** Caches the shape of each class. */
final class Shapes extends ClassValue<Shape> {
    @Override
    protected Shape computeValue(Class<?> type) {
        return Shape.of(type);
    }
}
