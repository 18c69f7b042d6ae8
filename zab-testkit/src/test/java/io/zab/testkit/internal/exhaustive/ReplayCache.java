package io.zab.testkit.internal.exhaustive;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A numbered collection of objects that are expensive to keep and cheap to rebuild. It records each object's parent and
 * the change that produced it, and caches only the most recently used objects. Stored objects must not be modified.
 *
 * @param <T> the object type
 * @param <C> the type of a change that turns one object into another
 */
final class ReplayCache<T, C> {
    private record Origin<C>(int from, C change) {}

    private final Copier copier;
    private final BiConsumer<T, C> perform;
    private final List<@Nullable Origin<C>> origins = new ArrayList<>();
    /** The objects without a parent. */
    private final Map<Integer, T> first = new HashMap<>();

    private final Map<Integer, T> kept;

    /**
     * @param perform applies a change; must be deterministic
     * @param keptMax the cache size
     */
    ReplayCache(Copier copier, BiConsumer<T, C> perform, int keptMax) {
        this.copier = copier;
        this.perform = perform;
        this.kept = new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1;

            @Override
            protected boolean removeEldestEntry(Map.Entry<Integer, T> eldest) {
                return size() > keptMax;
            }
        };
    }

    /** Returns the number of objects, cached or not. */
    int size() {
        return origins.size();
    }

    /** Adds an object without a parent and returns its number. */
    int add(T one) {
        first.put(size(), one);
        origins.add(null);
        return size() - 1;
    }

    /** Adds the result of applying {@code change} to a copy of object {@code from}, and returns its number. */
    int add(T one, int from, C change) {
        kept.put(size(), one);
        origins.add(new Origin<>(from, change));
        return size() - 1;
    }

    /** Returns an object, which the caller must not modify. */
    T of(int number) {
        T near = cached(number);
        return near == null ? rebuild(number) : near;
    }

    /** Returns a copy of an object, which the caller may modify. */
    T copy(int number) {
        return copier.copy(of(number));
    }

    private @Nullable T cached(int number) {
        T known = kept.get(number);
        return known == null ? first.get(number) : known;
    }

    private T rebuild(int number) {
        Deque<C> changes = new ArrayDeque<>();
        T near = null;
        for (int at = number; near == null; near = cached(at)) {
            Origin<C> origin = origins.get(at);
            if (origin == null) {
                throw new IllegalStateException("root object " + at + " is missing");
            }
            changes.push(origin.change);
            at = origin.from;
        }
        T made = copier.copy(near);
        changes.forEach(change -> perform.accept(made, change));
        kept.put(number, made);
        return made;
    }
}
