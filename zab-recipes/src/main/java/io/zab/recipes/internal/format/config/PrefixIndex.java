package io.zab.recipes.internal.format.config;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** Finds the values whose prefix a key starts with, without visiting the other prefixes. Not thread-safe. */
public final class PrefixIndex<T> {
    /** No set is empty. */
    private final TreeMap<String, Set<T>> values = new TreeMap<>();

    public void add(String prefix, T value) {
        values.computeIfAbsent(prefix, _ -> new LinkedHashSet<>()).add(value);
    }

    public void remove(String prefix, T value) {
        values.computeIfPresent(prefix, (_, set) -> set.remove(value) && set.isEmpty() ? null : set);
    }

    public Set<T> get(String prefix) {
        return values.getOrDefault(prefix, Set.of());
    }

    public List<T> all() {
        List<T> all = new ArrayList<>();
        values.values().forEach(all::addAll);
        return all;
    }

    /**
     * Adds the indexed prefixes that the key starts with. A prefix of the key that sorts before another string is also
     * a prefix of that string, if the string sorts before the key. So each look-up shortens the part of the key that
     * can still match.
     */
    public void collectPrefixesOf(String key, Set<String> into) {
        String candidate = values.floorKey(key);
        while (candidate != null) {
            int common = commonLength(candidate, key);
            if (common < candidate.length()) {
                candidate = values.floorKey(key.substring(0, common));
            } else {
                into.add(candidate);
                candidate = values.lowerKey(candidate);
            }
        }
    }

    private static int commonLength(String a, String b) {
        int limit = Math.min(a.length(), b.length());
        int length = 0;
        while (length < limit && a.charAt(length) == b.charAt(length)) {
            length++;
        }
        return length;
    }
}
