package io.zab.recipes.internal.state;

import io.zab.Codec;
import io.zab.Snapshot;
import io.zab.collect.PersistentMap;
import java.io.DataInput;
import java.io.IOException;
import java.util.function.BiFunction;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongBiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A sorted table of immutable rows. All replicated state lives in sections; everything else is an index that can be
 * rebuilt from them. A table also sums the memory that its rows are charged for.
 */
public final class Table<K extends Comparable<K>, V> implements Section {

    private final Codec<K> keys;
    private final Codec<V> values;
    private final ToLongBiFunction<K, V> charge;
    private final @Nullable BiFunction<K, V, String> name;
    private ObjLongConsumer<String> ledger = (_, _) -> {};
    private PersistentMap<K, V> rows = PersistentMap.empty();
    private long bytes;
    private int firstVersion = 1;
    private boolean optional;
    private UnaryOperator<V> compaction = UnaryOperator.identity();

    public Table(Codec<K> keys, Codec<V> values, ToLongBiFunction<K, V> charge) {
        this(keys, values, charge, null);
    }

    /** @param name gives the full name of a row's recipe or key, whose namespace is charged for the row. It must not change while the row exists */
    public Table(
            Codec<K> keys, Codec<V> values, ToLongBiFunction<K, V> charge, @Nullable BiFunction<K, V, String> name) {
        this.name = name;
        this.keys = keys;
        this.values = values;
        this.charge = charge;
    }

    /**
     * Leaves this table out of snapshots before a mount version, so that an older part can gain it. It must stay empty
     * while {@link ReplicatedState#version} is lower.
     */
    public Table<K, V> since(int version) {
        firstVersion = version;
        return this;
    }

    /** Marks a table of version 3 that a snapshot leaves out while all such tables are empty. */
    public Table<K, V> optional() {
        optional = true;
        return since(3);
    }

    /** Replaces each row of a snapshot by an equal one that shares memory, so that a restart needs no more heap. */
    public Table<K, V> compactedBy(UnaryOperator<V> compaction) {
        this.compaction = compaction;
        return this;
    }

    @Override
    public boolean isOptional() {
        return optional;
    }

    @Override
    public int firstVersion() {
        return firstVersion;
    }

    public @Nullable V get(K key) {
        return rows.get(key);
    }

    /** Returns a row that an index refers to. */
    public V require(K key) {
        V value = rows.get(key);
        if (value == null) {
            throw new IllegalStateException("An index refers to the missing row " + key);
        }
        return value;
    }

    public void put(K key, V value) {
        V old = rows.get(key);
        long after = charge.applyAsLong(key, value);
        long before = old == null ? 0 : charge.applyAsLong(key, old);
        if (after != before) {
            account(key, value, after);
            account(key, value, -before);
        }
        rows = rows.put(key, value);
    }

    /** Returns the removed row; null if there was none. */
    public @Nullable V remove(K key) {
        V old = rows.get(key);
        if (old != null) {
            account(key, old, -charge.applyAsLong(key, old));
            rows = rows.remove(key);
        }
        return old;
    }

    private void account(K key, V value, long change) {
        bytes += change;
        if (name != null && change != 0) {
            ledger.accept(name.apply(key, value), change);
        }
    }

    @Override
    public void reportTo(ObjLongConsumer<String> target) {
        ledger = target;
        charges().forEach(target);
    }

    @Override
    public NamedCharges charges() {
        PersistentMap<K, V> view = rows;
        return action -> {
            if (name != null) {
                for (PersistentMap.Node<K, V> row : view) {
                    long charged = charge.applyAsLong(row.key(), row.value());
                    if (charged > 0) {
                        action.accept(name.apply(row.key(), row.value()), charged);
                    }
                }
            }
        };
    }

    /** Returns the current rows. Later changes to the table do not affect them. */
    public PersistentMap<K, V> rows() {
        return rows;
    }

    @Override
    public int size() {
        return rows.size();
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public void clear() {
        rows = PersistentMap.empty();
        bytes = 0;
    }

    @Override
    public Snapshot snapshot() {
        PersistentMap<K, V> view = rows;
        return out -> {
            out.writeInt(view.size());
            for (PersistentMap.Node<K, V> row : view) {
                keys.write(row.key(), out);
                values.write(row.value(), out);
            }
        };
    }

    @Override
    public Runnable read(DataInput in) throws IOException {
        Table<K, V> read = new Table<>(keys, values, charge);
        for (int left = in.readInt(); left > 0; left--) {
            read.put(keys.read(in), compaction.apply(values.read(in)));
        }
        return () -> {
            rows = read.rows;
            bytes = read.bytes;
        };
    }

    /** Describes the current rows. Later changes to the table do not affect the stream. */
    public Stream<Inventory.Item> items(Inventory.Describer<K, V> describer) {
        return StreamSupport.stream(rows.spliterator(), false)
                .map(row -> describer.describe(row.key(), row.value(), charge.applyAsLong(row.key(), row.value())));
    }
}
