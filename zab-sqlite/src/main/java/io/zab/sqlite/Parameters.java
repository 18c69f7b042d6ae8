package io.zab.sqlite;

import java.sql.SQLException;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Checks the values of {@code setObject}, for which the driver stores {@code toString()} of any type that it does not know. */
final class Parameters {
    private static final ClassValue<Boolean> HAS_TEXT = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return type.getMethod("toString").getDeclaringClass() != Object.class;
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(e);
            }
        }
    };

    private Parameters() {}

    static @Nullable Object toStore(@Nullable Object value) throws SQLException {
        if (value instanceof Optional<?> optional) {
            return toStore(optional.orElse(null));
        } else if (value instanceof OptionalInt optional) {
            return optional.isPresent() ? optional.getAsInt() : null;
        } else if (value instanceof OptionalLong optional) {
            return optional.isPresent() ? optional.getAsLong() : null;
        } else if (value instanceof OptionalDouble optional) {
            return optional.isPresent() ? optional.getAsDouble() : null;
        } else if (value != null && !(value instanceof byte[]) && !HAS_TEXT.get(value.getClass())) {
            throw SqlRules.refusal(
                    "A parameter of type " + value.getClass().getTypeName(),
                    "its text differs between nodes. Pass text, a number or a byte array");
        }
        return value;
    }
}
