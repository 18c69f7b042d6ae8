package io.zab.runtime.record;

import io.zab.ZabNode;
import io.zab.codec.MapLayout;
import io.zab.codec.RecordSchema;
import io.zab.record.state.RecordState;
import io.zab.record.view.EncodedMap;
import io.zab.record.view.ReadObserver;
import io.zab.record.view.Views;
import io.zab.runtime.mount.MountSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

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
}
