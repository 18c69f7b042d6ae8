package io.zab.record.view;

import io.zab.codec.KeptHeap;
import io.zab.codec.RecordSchema;
import io.zab.record.state.Cell;
import io.zab.record.state.Key;
import io.zab.record.state.Part;
import io.zab.record.state.Step;
import io.zab.record.state.Tree;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The stored bytes of a record, with its updates and reads, but without a node. */
final class StoredRecord<S> implements Source {
    private final RecordSchema<S> schema;
    private final List<Tree> maps;

    int activeVersion = Integer.MAX_VALUE;
    int bytesMax = 1 << 20;
    long heapBytes = Long.MAX_VALUE;

    StoredRecord(Class<S> type) {
        this.schema = RecordSchema.of(type);
        this.maps = new ArrayList<>(Collections.nCopies(schema.maps().size(), Tree.empty()));
    }

    /** Returns a copy of the bytes, as another release sees them. */
    <T> StoredRecord<T> as(Class<T> type) {
        StoredRecord<T> other = new StoredRecord<>(type);
        Collections.copy(other.maps, maps);
        return other;
    }

    /** Runs a function and stores its writes. */
    Workspace.Effects update(Consumer<S> function) {
        Workspace.Effects effects = run(new FirstPuts(), function);
        effects.parts().forEach(this::apply);
        return effects;
    }

    /** Runs a function, and stores nothing. */
    Workspace.Effects run(FirstPuts firstPuts, Consumer<S> function) {
        Workspace<S> workspace = new Workspace<>(
                schema, this, new RunLimits(firstPuts, new KeptHeap(heapBytes, () -> Workspace.bytesOf(schema, this))));
        var _ = workspace.run(all -> {
            function.accept(all);
            return null;
        });
        return workspace.effects(bytesMax, activeVersion);
    }

    private void apply(Part part) {
        maps.set(part.map(), part.applyTo(maps.get(part.map()), 1));
    }

    static long writesOf(Workspace.Effects effects) {
        return effects.parts().stream()
                .flatMap(part -> part.steps().stream())
                .filter(Step::writes)
                .count();
    }

    S read() {
        return schema.create(IntStream.range(0, maps.size())
                .mapToObj(map -> new Frozen(map, schema.maps().get(map), maps.get(map), ReadObserver.NONE))
                .map(Views::componentOf)
                .toArray());
    }

    @Override
    public byte[] find(int map, Key key) {
        return maps.get(map).get(key) instanceof Cell cell ? cell.value() : null;
    }

    @Override
    public Tree entries(int map) {
        return maps.get(map);
    }
}
