package io.zab.runtime.record;

import io.zab.ZabNode;
import io.zab.codec.MapCodec;
import io.zab.codec.MapLayout;
import io.zab.codec.RecordSchema;
import io.zab.concurrent.ZabFuture;
import io.zab.heap.RecordCounts;
import io.zab.record.state.Key;
import io.zab.record.state.RecordState;
import io.zab.record.view.EncodedMap;
import io.zab.record.view.EncodedValue;
import io.zab.record.view.ReadObserver;
import io.zab.record.view.Views;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.record.EntryChange.Content;
import io.zab.runtime.record.EntryChange.RefusedException;
import io.zab.runtime.record.EntryChange.RefusedException.Part;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A running node's record as bytes, for the operator's port. Thread-safe. */
public final class RecordEntries<S> {
    /** The {@link ZabNode#admin} of a real node. */
    public interface Owner {
        List<MountSpec> mounts();
    }

    private final String name;
    private final MountedRecord<S> record;
    private final RecordSchema<S> schema;
    private final List<MapLayout> maps;

    private RecordEntries(String name, MountedRecord<S> record) {
        this.name = name;
        this.record = record;
        this.schema = record.schema();
        this.maps = MapLayout.of(schema.layout());
    }

    /** Returns the records of a started node. A test's imitation of a node has none. */
    public static List<RecordEntries<?>> of(ZabNode node) {
        List<RecordEntries<?>> records = new ArrayList<>();
        if (node.admin() instanceof Owner owner) {
            for (MountSpec mount : owner.mounts()) {
                if (mount.listener() instanceof MountedRecord<?> record) {
                    records.add(new RecordEntries<>(mount.name(), record));
                }
            }
        }
        return List.copyOf(records);
    }

    public String name() {
        return name;
    }

    public List<MapLayout> maps() {
        return maps;
    }

    /** Returns the version that this node runs. */
    public int version() {
        return record.version();
    }

    public int activeVersion() {
        return record.host().activeVersion();
    }

    public RecordCounts counts() {
        return record.host().counts();
    }

    /** Returns this node's state without waiting. It may be stale, and is empty during a restore. */
    public RecordImage peek() {
        return imageOf(Objects.requireNonNullElse(record.machine().head(), RecordState.EMPTY));
    }

    /** Reads linearizably. */
    public CompletableFuture<RecordImage> read(Duration deadline) {
        return record.host().node().read(() -> imageOf(record.machine().state()), deadline);
    }

    private RecordImage imageOf(RecordState state) {
        return new RecordImage(
                maps,
                state,
                (map, key) -> EncodedMap.of(schema, Views.of(schema, state, ReadObserver.NONE), map.position())
                        .locate(key, false));
    }

    /**
     * Applies changes in their order as one update. The caller's thread first passes what they store through the application's
     * constructors, so that the record's other updates do not wait for that.
     *
     * @return a future of the number of keys that were deleted. It fails like an update, or with {@link RefusedException} if a
     *     condition is false or the application could not read a key or value again
     */
    public CompletableFuture<Integer> write(List<EntryChange> changes, Duration deadline) {
        try {
            for (int index = 0; index < changes.size(); index++) {
                requireStorable(changes.get(index), index);
            }
        } catch (RefusedException e) {
            return ZabFuture.failed(e);
        }
        return record.update(state -> apply(changes, state), deadline)
                .thenApply(deleted -> (Integer) Objects.requireNonNull(deleted));
    }

    private void requireStorable(EntryChange change, int index) {
        byte[] value = change.written() instanceof Content content ? content.bytes() : null;
        if (value == null) {
            return;
        }
        MapCodec codec = schema.maps().get(change.map().position());
        boolean reachable;
        try {
            reachable = EncodedMap.isReachable(codec, change.key());
        } catch (RuntimeException e) {
            throw new RefusedException(index, Part.KEY, reasonOf(e));
        }
        if (!reachable) {
            throw new RefusedException(
                    index,
                    Part.KEY,
                    "the service's constructor changes this key to " + codec.decodeKey(change.key())
                            + ", so the service would never find the entry. Give that key instead");
        }
        try {
            codec.requireStorable(value);
        } catch (RuntimeException e) {
            throw new RefusedException(index, Part.VALUE, reasonOf(e));
        }
    }

    /** Leaves out the codec's advice, which is about data that is stored already. */
    private static String reasonOf(RuntimeException failure) {
        Throwable reason = failure.getCause() == null ? failure : failure.getCause();
        return "the service refuses it: " + Objects.requireNonNullElse(reason.getMessage(), reason.toString());
    }

    private int apply(List<EntryChange> changes, S state) {
        EncodedMap[] opened = new EncodedMap[maps.size()];
        int deleted = 0;
        for (int index = 0; index < changes.size(); index++) {
            int position = changes.get(index).map().position();
            if (opened[position] == null) {
                opened[position] = EncodedMap.of(schema, state, position);
            }
            deleted += apply(changes.get(index), index, opened[position]) ? 1 : 0;
        }
        return deleted;
    }

    /** Returns whether it has deleted a key. */
    private static boolean apply(EntryChange change, int index, EncodedMap map) {
        byte[] value = change.written() instanceof Content content ? content.bytes() : null;
        Key key;
        try {
            key = map.locate(new Key(change.key()), value != null);
        } catch (IllegalArgumentException e) {
            throw new RefusedException(index, Part.KEY, e.getMessage());
        }
        if (change.expected() instanceof Content expected
                && mismatch(change.map(), map.get(key), expected.bytes()) instanceof String mismatch) {
            throw new RefusedException(index, Part.EXPECT, mismatch);
        }
        if (value != null) {
            map.put(key, new EncodedValue(value, change.since()));
        }
        return value == null && change.written() != null && map.remove(key);
    }

    private static @Nullable String mismatch(MapLayout map, byte @Nullable [] stored, byte @Nullable [] expected) {
        if (stored == null) {
            return expected == null ? null : "the key does not exist";
        } else if (expected == null) {
            return "the key exists";
        }
        return map.isSameValue(stored, expected) ? null : "the key has another value";
    }
}
