package io.zab.runtime.layout;

import io.zab.Snapshot;
import io.zab.codec.CodecWatch;
import io.zab.protocol.control.MountVersion;
import io.zab.storage.WholeRestore;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Follows the record codecs of one state machine while its snapshot is written or restored. One thread uses it at a time. */
public final class SnapshotLayouts extends CodecWatch {
    /** Provides the layouts that a state machine's snapshot was written with. */
    public interface Source {
        StoredLayouts load(int mount) throws IOException;
    }

    private final Set<Class<?>> written = new HashSet<>();

    /** For each class, the highest version whose parts this release reads correctly. */
    private final Map<Class<?>, Integer> accepted = new HashMap<>();

    private final int mount;
    private final Source source;
    private @Nullable StoredLayouts stored;
    private @Nullable Class<?> reading;

    /** Creates one that accepts every read. */
    public SnapshotLayouts(int mount) {
        this(mount, _ -> StoredLayouts.NONE);
    }

    /** @param source is called at the first read with a record codec, because it needs another pass over the snapshot */
    public SnapshotLayouts(int mount, Source source) {
        this.mount = mount;
        this.source = source;
    }

    /** Returns the layouts that these state machines have written with. zab's own mounts version their snapshots instead. */
    public static StoredLayouts writtenBy(List<SnapshotLayouts> machines) {
        return new StoredLayouts(machines.stream()
                .filter(machine -> machine.mount <= MountVersion.APPLICATION_ID_MAX)
                .flatMap(machine -> machine.written.stream().map(type -> StoredLayouts.Entry.of(machine.mount, type)))
                .toList());
    }

    /** Watches {@code snapshot()}, which may encode the state at once. */
    public @Nullable Snapshot capture(Supplier<@Nullable Snapshot> snapshot) {
        begin();
        try {
            return snapshot.get();
        } finally {
            end();
        }
    }

    public Snapshot watchView(Snapshot view) {
        return out -> {
            begin();
            try {
                view.writeTo(out);
            } finally {
                end();
            }
        };
    }

    public WholeRestore.Target watchRestore(WholeRestore.Target restore) {
        return mount > MountVersion.APPLICATION_ID_MAX
                ? restore
                : in -> {
                    begin();
                    try {
                        restore.restore(in);
                    } finally {
                        end();
                    }
                };
    }

    @Override
    protected void onWrite(Class<?> type) {
        written.add(type);
    }

    @Override
    protected void onRead(Class<?> type) throws IOException {
        reading = type;
        onAddition(1);
    }

    /** A state may number its versions apart from the mount's, so only stored bytes prove that a version was in use. */
    @Override
    protected void onAddition(int since) throws IOException {
        Class<?> type = reading;
        // A restore that converts old values may read back the new ones that it has encoded.
        if (type == null || written.contains(type) || accepted.getOrDefault(type, 0) >= since) {
            return;
        }
        if (stored == null) {
            stored = source.load(mount);
        }
        Optional<String> refusal = stored.refusal(mount, type, since);
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        }
        accepted.put(type, since);
    }

    /** Returns whether a record codec has read a snapshot that has no layouts. */
    public boolean hasReadUnchecked() {
        return stored != null && stored.isEmpty();
    }
}
