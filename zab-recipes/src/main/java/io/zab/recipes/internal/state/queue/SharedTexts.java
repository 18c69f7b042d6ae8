package io.zab.recipes.internal.state.queue;

import io.zab.Codec;
import io.zab.recipes.internal.state.Table;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Stores each distinct cause and stack trace once, and for as long as a message refers to it. */
final class SharedTexts {
    /** The id of the empty text, which needs no row. */
    static final long NONE = 0;

    private static final int ROW_BYTES = 208;

    private static final class Uses {
        final long id;
        int count;

        Uses(long id) {
            this.id = id;
        }
    }

    final Table<Long, String> table = new Table<>(Codec.longs(), Codec.strings(), (_, text) -> charge(text));
    private final Map<String, Uses> byText = new HashMap<>();

    private static long charge(String text) {
        return ROW_BYTES + 2L * text.length();
    }

    /** Returns the memory that one more use of the text would add. */
    long cost(String text) {
        return text.isEmpty() || byText.containsKey(text) ? 0 : charge(text);
    }

    /** Adds a use of the text, and returns its id. */
    long acquire(String text) {
        if (text.isEmpty()) {
            return NONE;
        }
        Uses uses = byText.get(text);
        if (uses == null) {
            var last = table.rows().floor(Long.MAX_VALUE);
            uses = new Uses(last == null ? 1 : last.key() + 1);
            table.put(uses.id, text);
            byText.put(text, uses);
        }
        uses.count++;
        return uses.id;
    }

    void retain(long id) {
        if (id != NONE) {
            byText.computeIfAbsent(table.require(id), _ -> new Uses(id)).count++;
        }
    }

    void release(long id) {
        if (id != NONE && byText.computeIfPresent(table.require(id), SharedTexts::withoutOne) == null) {
            table.remove(id);
        }
    }

    private static @Nullable Uses withoutOne(String text, Uses uses) {
        return --uses.count == 0 ? null : uses;
    }

    /** Forgets the uses, which the caller then counts again with {@link #retain}. */
    void clearIndex() {
        byText.clear();
    }
}
