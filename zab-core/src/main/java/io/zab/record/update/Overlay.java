package io.zab.record.update;

import io.zab.record.state.Key;
import io.zab.record.state.RecordState;
import io.zab.record.state.Step;
import io.zab.record.state.Tree;
import io.zab.record.state.Unapplied;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An applied state, and on top of it the writes of the node's commands in flight that it lacks. */
final class Overlay implements Unapplied {
    /** A map with the first so many layers. */
    private record Folded(Tree entries, int layers) {}

    final RecordState base;

    /** The oldest first. */
    private final List<Layer> layers = new ArrayList<>();

    private final Map<Integer, Folded> folded = new HashMap<>();

    Overlay(RecordState base) {
        this.base = base;
    }

    void push(Layer layer) {
        layers.add(layer);
    }

    boolean isEmpty() {
        return layers.isEmpty();
    }

    /** Returns at least what the layers add to the size of the base. */
    long growthBytes() {
        long growth = 0;
        for (Layer layer : layers) {
            growth += layer.growthBytes;
        }
        return growth;
    }

    /** Returns the write that decides a key's value, or null if the base does. */
    @Nullable
    Step writeOf(int map, Key key) {
        for (int index = layers.size() - 1; index >= 0; index--) {
            if (layers.get(index).writeOf(map, key) instanceof Step write) {
                return write;
            }
        }
        return null;
    }

    @Override
    public boolean writes(int map, Key key) {
        return writeOf(map, key) != null;
    }

    @Override
    public Tree entries(int map) {
        Folded known = folded.get(map);
        Tree entries = known == null ? base.table(map).entries() : known.entries();
        for (int index = known == null ? 0 : known.layers(); index < layers.size(); index++) {
            entries = layers.get(index).applyTo(map, entries);
        }
        folded.put(map, new Folded(entries, layers.size()));
        return entries;
    }
}
