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

    /** A map with the first so many runs. */
    private record Folded(Tree entries, int runs) {}

    final Overlay below;
    final RecordState base;
    final boolean chained;
    final Layer layer = new Layer();
    final List<Run<S>> runs = new ArrayList<>();

    /** The time that the functions have taken. */
    long runNanos;

    /** The fewest free bytes beside which a run has not fitted. */
    long refusedAtFreeBytes = Long.MAX_VALUE;

    private final boolean hasRanges;
    private final Map<Integer, Folded> folded = new HashMap<>();

    private long bytes;
    private boolean writes;
    private boolean full;

    Batch(Overlay below, boolean hasRanges) {
        this.below = below;
        this.base = below.base;
        this.chained = !below.isEmpty();
        this.hasRanges = hasRanges;
    }

    boolean writes() {
        return writes;
    }

    /** Returns at least what this batch and the commands below it add to the size of the base. */
    long growthBytes() {
        return below.growthBytes() + layer.growthBytes;
    }

    boolean isFull() {
        return full || runs.size() >= RUNS_MAX;
    }

    /** Adds a run that has seen this batch, or returns false if the command would be too large. The first always fits. */
    boolean add(Run<S> run, int bytesMax) {
        long added = run.bytes() + layer.splitBytes(run.parts());
        if (!runs.isEmpty() && bytes + added > bytesMax) {
            full = true;
            return false;
        }
        runs.add(run);
        bytes += added;
        writes |= run.writes();
        run.parts().forEach(layer::add);
        return true;
    }

    @Override
    public byte @Nullable [] find(int map, Key key) {
        if ((layer.writeOf(map, key) instanceof Step own ? own : below.writeOf(map, key)) instanceof Step write) {
            return write.value();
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
        Folded known = folded.get(map);
        Tree entries = known == null ? layer.applyTo(map, below.entries(map)) : known.entries();
        for (int index = known == null ? runs.size() : known.runs(); index < runs.size(); index++) {
            for (Part part : runs.get(index).parts()) {
                entries = part.map() == map ? part.applyTo(entries, 0) : entries;
            }
        }
        folded.put(map, new Folded(entries, runs.size()));
        return entries;
    }

    @Override
    public boolean hasRanges() {
        return hasRanges;
    }
}
