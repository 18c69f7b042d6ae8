package io.zab.recipes.internal.node.console;

import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.state.Inventory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The memory that one name uses, or a group of similar names.
 *
 * @param kind the label of a {@link Category}, {@code keys} for the key-value store, or {@code record} for a record's map
 * @param name the name, or if {@code isPrefix}, the longest prefix of the group's names
 */
public record Usage(String kind, String name, boolean isPrefix, long entries, long bytes) {
    private static final int NAMES_MAX = 200;
    private static final int GROUPS_MAX = 2_000;

    /** Lists the users whose names start with a prefix. It scans outside the monitor, in bounded memory. */
    public static List<Usage> under(RecipeNode node, String prefix) {
        List<Usage> all = new ArrayList<>();
        int from = prefix.length();
        for (Category category : Category.values()) {
            // Generated names are too many to read, so the grouping gets coarser until the list is short.
            Collection<Usage> groups = sum(node, category, prefix, NAMES_MAX, String::length);
            if (groups.size() > NAMES_MAX) {
                groups = sum(node, category, prefix, GROUPS_MAX, name -> endOfWord(name, from));
                if (groups.size() > GROUPS_MAX || groups.stream().allMatch(group -> group.name.equals(prefix))) {
                    groups = sum(
                            node,
                            category,
                            prefix,
                            Integer.MAX_VALUE,
                            name -> name.length() == from ? from : name.offsetByCodePoints(from, 1));
                }
            }
            all.addAll(groups);
        }
        return all;
    }

    /** Returns the servers' key-value store, unless it is empty. It shares the heap, but is outside the budget. */
    static Optional<Usage> ofStore(RecipeNode node) {
        long bytes = node.heap().storeBytes();
        return bytes == 0
                ? Optional.empty()
                : Optional.of(new Usage(
                        "keys", "(key-value store)", false, node.heap().storeKeys(), bytes));
    }

    /** Lists the records' maps that have entries, as {@code RECORD.MAP}. They too are outside the budget. */
    static Stream<Usage> ofRecords(RecipeNode node, String prefix) {
        return node.heap().records().stream()
                .flatMap(heap -> heap.maps().stream())
                .map(map -> new Usage(
                        "record",
                        map.record() + "." + map.map(),
                        false,
                        map.entries().getAsLong(),
                        map.bytes().getAsLong()))
                .filter(user -> user.entries > 0 && user.name.startsWith(prefix));
    }

    boolean canBePurged() {
        return !name.isEmpty() && Purge.CATEGORIES.stream().map(Category::label).anyMatch(kind::equals);
    }

    /** Groups names by their start. It stops as soon as there are more than {@code max} groups. */
    private static Collection<Usage> sum(
            RecipeNode node, Category category, String prefix, int max, ToIntFunction<String> length) {
        Map<String, Usage> groups = new TreeMap<>();
        items(node, category)
                .filter(item -> item.name().startsWith(prefix))
                .takeWhile(_ -> groups.size() <= max)
                .forEach(item -> groups.merge(
                        item.name().substring(0, length.applyAsInt(item.name())),
                        new Usage(category.label(), item.name(), false, 1, item.bytes()),
                        Usage::plus));
        return groups.values();
    }

    static Stream<Inventory.Item> items(RecipeNode node, Category category) {
        return node.process()
                .callLocked(() ->
                        node.state().deletions().inventory(category).items().get());
    }

    /** Skips the namespace, and the letters that follow it. */
    private static int endOfWord(String name, int from) {
        int end = Math.max(from, name.indexOf(':') + 1);
        while (end < name.length() && Character.isLetter(name.charAt(end))) {
            end++;
        }
        return end;
    }

    private Usage plus(Usage other) {
        String common = name;
        while (!other.name.startsWith(common)) {
            common = common.substring(0, common.offsetByCodePoints(common.length(), -1));
        }
        return new Usage(
                kind, common, isPrefix || !name.equals(other.name), entries + other.entries, bytes + other.bytes);
    }
}
