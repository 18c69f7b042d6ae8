package io.zab.http.internal.recipes;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Puts users' values into JSON responses. */
final class Values {
    /** The most entries in one page. */
    static final int PAGE_ENTRIES_MAX = 1_000;

    /** The most bytes of keys and values in one page, before JSON encoding. */
    static final int PAGE_BYTES_MAX = 1 << 20;

    private Values() {}

    /** Adds a value to an object, both as text and as exact bytes. */
    static Map<String, @Nullable Object> with(Map<String, @Nullable Object> object, byte[] value) {
        object.put("value", new String(value, StandardCharsets.UTF_8));
        object.put("base64", Base64.getEncoder().encodeToString(value));
        return object;
    }

    /** @param more whether further elements follow */
    record Page<T>(List<T> elements, boolean more) {}

    /** Takes the first elements, as many as {@code max} and {@link #PAGE_BYTES_MAX} allow. */
    static <T> Page<T> page(Iterator<T> all, int max, ToIntFunction<T> size) {
        List<T> elements = new ArrayList<>();
        long bytes = 0;
        while (all.hasNext()) {
            T next = all.next();
            bytes += size.applyAsInt(next);
            if (elements.size() == max || bytes > PAGE_BYTES_MAX) {
                return new Page<>(elements, true);
            }
            elements.add(next);
        }
        return new Page<>(elements, false);
    }
}
