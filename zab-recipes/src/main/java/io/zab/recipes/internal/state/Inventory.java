package io.zab.recipes.internal.state;

import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.format.ClaimId;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The named rows of one table, so that an operator can see what uses the memory and delete it.
 *
 * @param items takes a view under the monitor; the stream can then be read without it
 * @param remover deletes an item by name and id if it is still deletable, while a record is applied
 */
public record Inventory(Category category, Supplier<Stream<Item>> items, BiPredicate<String, Long> remover) {

    /** @param id the zxid that created or last wrote it; 0 if the state does not keep that */
    public record Item(String name, long id, long bytes, boolean deletable) {}

    /** Describes a row, given its charge. */
    public interface Describer<K, V> {
        Item describe(K key, V value, long bytes);
    }

    /** Lists claims, which only their sessions can end. */
    public static <V> Inventory ofClaims(Category category, Table<ClaimId, V> table, Function<V, String> name) {
        return new Inventory(
                category,
                () -> table.items((_, row, bytes) -> new Item(name.apply(row), 0, bytes, false)),
                (_, _) -> false);
    }
}
