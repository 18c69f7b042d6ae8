package io.zab.micrometer;

import io.zab.recipes.Overview;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The names of one kind whose meters come and go, up to {@link Overview#ENTRIES_MAX}. Not thread-safe. */
final class DiscoveredNames {
    private final Map<String, List<Meters>> bound = new LinkedHashMap<>();
    private final BiConsumer<Meters, String> binder;

    DiscoveredNames(BiConsumer<Meters, String> binder) {
        this.binder = binder;
    }

    Set<String> names() {
        return new HashSet<>(bound.keySet());
    }

    /** Binds these names in every registry, and removes the meters of all others. */
    void update(Stream<String> byImportance, List<Meters> registries) {
        Set<String> wanted = byImportance
                .filter(name -> !name.equals(RecipeMetrics.OTHER))
                .distinct()
                .limit(Overview.ENTRIES_MAX)
                .collect(Collectors.toSet());
        names().stream().filter(name -> !wanted.contains(name)).forEach(this::remove);
        for (String name : wanted) {
            List<Meters> groups = bound.computeIfAbsent(name, _ -> new ArrayList<>());
            while (groups.size() < registries.size()) {
                Meters group = registries.get(groups.size()).group();
                binder.accept(group, name);
                groups.add(group);
            }
        }
    }

    void remove(String name) {
        bound.getOrDefault(name, List.of()).forEach(Meters::remove);
        bound.remove(name);
    }
}
