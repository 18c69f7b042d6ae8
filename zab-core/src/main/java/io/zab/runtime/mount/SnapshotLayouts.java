package io.zab.runtime.mount;

import io.zab.Snapshot;
import io.zab.codec.CodecWatch;
import io.zab.storage.WholeRestore;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Follows the record codecs of the application while one snapshot is written or restored. One thread uses it at a time. */
final class SnapshotLayouts extends CodecWatch {
    private final Set<Class<?>> written = new HashSet<>();
    private final Map<Class<?>, Optional<String>> refusals = new HashMap<>();
    private final Function<Class<?>, Optional<String>> check;

    /** Creates one that accepts every read. */
    SnapshotLayouts() {
        this(type -> Optional.empty());
    }

    /** @param check returns why a type must not be read from the snapshot */
    SnapshotLayouts(Function<Class<?>, Optional<String>> check) {
        this.check = check;
    }

    Set<Class<?>> written() {
        return written;
    }

    /** Watches {@code snapshot()}, which may encode the state at once. */
    @Nullable
    Snapshot capture(Supplier<@Nullable Snapshot> snapshot) {
        begin();
        try {
            return snapshot.get();
        } finally {
            end();
        }
    }

    Snapshot watchView(Snapshot view) {
        return out -> {
            begin();
            try {
                view.writeTo(out);
            } finally {
                end();
            }
        };
    }

    WholeRestore.Target watchRestore(WholeRestore.Target restore) {
        return in -> {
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
        // A restore that converts old values may read back the new ones that it has encoded.
        Optional<String> refusal = written.contains(type) ? Optional.empty() : refusals.computeIfAbsent(type, check);
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        }
    }
}
