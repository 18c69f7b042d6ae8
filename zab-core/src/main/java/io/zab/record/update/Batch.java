package io.zab.record.update;

import io.zab.record.state.Cell;
import io.zab.record.state.Key;
import io.zab.record.state.Part;
import io.zab.record.state.RecordState;
import io.zab.record.state.Step;
import io.zab.record.state.Tree;
import io.zab.record.view.Source;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The runs for one command. Each sees an applied state, the node's commands in flight after it, and the runs before itself. */
final class Batch<S> implements Source {
    private static final int RUNS_MAX = 1024;

    final RecordState base;
    final boolean chained;
    final Layer layer = new Layer();
    final List<Run<S>> runs = new ArrayList<>();

    /** The time that the functions have taken. */
    long runNanos;

    /** The fewest free bytes beside which a run has not fitted. */
    long refusedAtFreeBytes = Long.MAX_VALUE;

    /** The oldest first, and this batch's own last. */
    private final List<Layer> layers;

    /** The maps that a run has scanned, with all layers applied. */
    private final Map<Integer, Tree> scanned = new HashMap<>();

    private long bytes;
    private boolean writes;
    private boolean full;

    /** @param unapplied the layers of the commands in flight that the base lacks, the oldest first */
    Batch(RecordState base, List<Layer> unapplied) {
        this.base = base;
        this.chained = !unapplied.isEmpty();
        this.layers = new ArrayList<>(unapplied);
        layers.add(layer);
    }

    boolean writes() {
        return writes;
    }

    /** Returns at least what this batch and the commands below it add to the size of the base. */
    long growthBytes() {
        long growth = 0;
        for (Layer each : layers) {
            growth += each.growthBytes;
        }
        return growth;
    }

    boolean isFull() {
        return full || runs.size() >= RUNS_MAX;
    }

    /** Adds a run that has seen this batch, or returns false if the command would be too large. The first always fits. */
    boolean add(Run<S> run, int bytesMax) {
        if (!runs.isEmpty() && bytes + run.bytes() > bytesMax) {
            full = true;
            return false;
        }
        runs.add(run);
        bytes += run.bytes();
        writes |= run.writes();
        for (Part part : run.parts()) {
            layer.add(part);
            scanned.computeIfPresent(part.map(), (_, entries) -> Layer.apply(part, entries));
        }
        return true;
    }

    @Override
    public byte @Nullable [] find(int map, Key key) {
        for (int index = layers.size() - 1; index >= 0; index--) {
            Step write = layers.get(index).writeOf(map, key);
            if (write != null) {
                return write.value();
            }
        }
        Cell cell = base.table(map).entries().get(key);
        return cell == null ? null : cell.value();
    }

    @Override
    public Tree appliedEntries(int map) {
        return base.table(map).entries();
    }

    /** The monitor serves a function that scans two maps from parallel threads. */
    @Override
    public synchronized Tree entries(int map) {
        return scanned.computeIfAbsent(map, _ -> {
            Tree entries = base.table(map).entries();
            for (Layer each : layers) {
                entries = each.applyTo(map, entries);
            }
            return entries;
        });
    }
}
