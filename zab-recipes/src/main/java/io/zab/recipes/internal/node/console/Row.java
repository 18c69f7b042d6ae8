package io.zab.recipes.internal.node.console;

import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A row of one of the console's lists, and the helpers that build its JSON.
 *
 * @param json returns null if the row has gone meanwhile
 */
record Row(String cursor, String searched, Supplier<@Nullable Map<String, @Nullable Object>> json) {
    static boolean matches(String searched, String filter) {
        return filter.isEmpty() || searched.toLowerCase(Locale.ROOT).contains(filter.toLowerCase(Locale.ROOT));
    }

    /** Formats Unix milliseconds, where 0 means unknown. */
    static @Nullable String time(long millis) {
        return millis == 0 ? null : Instant.ofEpochMilli(millis).toString();
    }

    /** Adds a number that JavaScript may round, and its digits as a string. */
    static Map<String, @Nullable Object> withLarge(
            Map<String, @Nullable Object> row, String name, @Nullable Long number) {
        row.put(name, number);
        row.put(name + "String", Objects.toString(number, null));
        return row;
    }

    static Map<String, @Nullable Object> object(@Nullable Object... namesAndValues) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            object.put(String.valueOf(namesAndValues[i]), namesAndValues[i + 1]);
        }
        return object;
    }

    static @Nullable String text(Optional<?> value) {
        return value.map(Object::toString).orElse(null);
    }

    static String sortable(long number) {
        return HexFormat.of().toHexDigits(number);
    }

    static <T> Stream<T> stream(Iterable<T> rows) {
        return StreamSupport.stream(rows.spliterator(), false);
    }
}
