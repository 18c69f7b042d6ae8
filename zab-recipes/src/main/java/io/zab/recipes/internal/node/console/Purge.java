package io.zab.recipes.internal.node.console;

import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.command.DeleteBatch;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.state.Inventory;
import io.zab.runtime.request.Footprint;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an operator wants to delete.
 *
 * @param name a full name, or if {@code isPrefix}, the start of the names
 */
public record Purge(Category category, String name, boolean isPrefix) {
    static final List<Category> CATEGORIES = List.of(
            Category.MESSAGES,
            Category.OFFER_KEYS,
            Category.SETTINGS,
            Category.COUNTERS,
            Category.LATCHES,
            Category.WORK_ITEMS);

    private static final int EXAMPLES_MAX = 5;
    /** Such a record passes a low disk. */
    private static final int RECORD_BYTES_MAX = Footprint.BYTES_MAX;

    /** Exceeds the encoding of a record without targets, and of a target without its name. */
    private static final int OVERHEAD_BYTES = 32;
    /** Bounds the work of one record if its entries are large, such as latches with many participants. */
    private static final long FREED_BYTES_MAX = 4 << 20;

    /** Checks a request's parameters. Absent text is empty. */
    public static Purge of(String kind, String name, String prefix) {
        Category category = CATEGORIES.stream()
                .filter(each -> each.label().equals(kind))
                .findFirst()
                .orElseThrow(() -> new RefusedException(
                        RefusedException.INVALID,
                        "The kind is " + Checks.quote(kind) + ". Use one of "
                                + CATEGORIES.stream().map(Category::label).toList()));
        if (name.isEmpty() == prefix.isEmpty()) {
            throw new RefusedException(
                    RefusedException.INVALID, "Give either a name or a prefix. It must not be empty");
        }
        Checks.require(Checks.name("name", name + prefix));
        return new Purge(category, name + prefix, name.isEmpty());
    }

    private Stream<Inventory.Item> matches(RecipeNode node, long seen) {
        return Usage.items(node, category)
                .filter(item ->
                        isPrefix ? item.name().startsWith(name) : item.name().equals(name))
                .filter(item -> item.id() <= seen);
    }

    /** Describes what {@link #run} would delete now. */
    public Map<String, @Nullable Object> preview(RecipeNode node) {
        long seen = node.process().callLocked(node.state()::zxid);
        long count = 0;
        long bytes = 0;
        long inUse = 0;
        Set<String> examples = new LinkedHashSet<>();
        for (Iterator<Inventory.Item> items = matches(node, seen).iterator(); items.hasNext(); ) {
            Inventory.Item item = items.next();
            if (!item.deletable()) {
                inUse++;
                continue;
            }
            count++;
            bytes += item.bytes();
            if (examples.size() < EXAMPLES_MAX) {
                examples.add(item.name());
            }
        }
        return Row.withLarge(
                Row.object("count", count, "bytes", bytes, "inUse", inUse, "examples", List.copyOf(examples)),
                "seen",
                seen);
    }

    /** Deletes the matches that are not newer than a preview, and completes with their number. */
    public CompletableFuture<Long> run(RecipeNode node, long seen) {
        return node.process().read(() -> true, _ -> true).thenCompose(_ -> {
            Iterator<Inventory.Item> items =
                    matches(node, seen).filter(Inventory.Item::deletable).iterator();
            return new Batches<>(node.process(), items, rest -> nextBatch(node, rest)).run();
        });
    }

    private DeleteBatch nextBatch(RecipeNode node, Iterator<Inventory.Item> items) {
        List<DeleteBatch.Target> batch = new ArrayList<>();
        long free = Math.min(
                        RECORD_BYTES_MAX,
                        node.process().settings().payloadBytesMax().getAsInt())
                - OVERHEAD_BYTES;
        long freed = 0;
        do {
            Inventory.Item item = items.next();
            batch.add(new DeleteBatch.Target(item.name(), item.id()));
            free -= OVERHEAD_BYTES + item.name().getBytes(StandardCharsets.UTF_8).length;
            freed += item.bytes();
        } while (batch.size() < DeleteBatch.TARGETS_MAX
                && free >= OVERHEAD_BYTES + Limits.NAME_BYTES
                && freed < FREED_BYTES_MAX
                && items.hasNext());
        return new DeleteBatch(category, batch);
    }
}
