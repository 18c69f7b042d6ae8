package io.zab.runtime.record;

import io.zab.codec.MapLayout;
import io.zab.record.state.Cell;
import io.zab.record.state.Key;
import io.zab.record.state.RecordState;
import io.zab.record.state.Tree;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterators;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** One state of a record as bytes, with the layouts that explain them. Immutable. */
public final class RecordImage {
    /** The arrays must not be modified. */
    @SuppressWarnings("ArrayRecordComponent") // Entries are never compared.
    public record Entry(byte[] key, byte[] value) {}

    private final List<MapLayout> maps;
    private final RecordState state;
    private final BiFunction<MapLayout, Key, Key> equalKeys;

    /** @param equalKeys returns the stored key that the application would take for a given one */
    RecordImage(List<MapLayout> maps, RecordState state, BiFunction<MapLayout, Key, Key> equalKeys) {
        this.maps = maps;
        this.state = state;
        this.equalKeys = equalKeys;
    }

    public List<MapLayout> maps() {
        return maps;
    }

    public int size(MapLayout map) {
        return state.table(map.position()).entries().size();
    }

    /** Returns the estimate of a map's heap that counts against the records' limit. */
    public long heapBytes(MapLayout map) {
        return state.table(map.position()).heapBytes();
    }

    public @Nullable Entry find(MapLayout map, byte[] key) {
        Key stored = equalKeys.apply(map, new Key(key));
        Cell cell = state.table(map.position()).entries().get(stored);
        return cell == null ? null : new Entry(stored.bytes(), cell.value());
    }

    /**
     * Returns entries in the order of their keys' bytes. The first takes logarithmic time, unless the prefix is scattered.
     *
     * @param after only later keys are returned, unless it is null
     */
    public Iterator<Entry> entries(MapLayout map, MapLayout.Prefix prefix, byte @Nullable [] after) {
        Tree all = state.table(map.position()).entries();
        int first = Math.max(
                prefix.scattered() ? 0 : all.countBelow(new Key(prefix.bytes()), false),
                after == null ? 0 : all.countBelow(new Key(after), true));
        Stream<Entry> rest = StreamSupport.stream(
                        Spliterators.spliteratorUnknownSize(all.iterator(first, false), 0), false)
                .map(node -> new Entry(node.key().bytes(), node.value().value()));
        return prefix.scattered()
                ? rest.filter(entry -> prefix.matches(entry.key)).iterator()
                : rest.takeWhile(entry -> prefix.matches(entry.key)).iterator();
    }
}
