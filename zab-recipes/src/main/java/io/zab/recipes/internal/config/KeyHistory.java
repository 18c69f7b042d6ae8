package io.zab.recipes.internal.config;

import io.zab.Codec;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.state.Table;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The latest versions of one key.
 *
 * @param versions newest first; never empty
 * @param versionBytes the sum of their charges. It is not stored, and avoids summing them on each write
 */
record KeyHistory(List<Version> versions, long versionBytes) {
    private record Stored(List<Version> versions) {}

    static final Codec<KeyHistory> CODEC = new Codec<>() {
        private final Codec<Stored> stored = Codec.records(Stored.class);

        @Override
        public void write(KeyHistory history, DataOutput out) throws IOException {
            stored.write(new Stored(history.versions), out);
        }

        @Override
        public KeyHistory read(DataInput in) throws IOException {
            List<Version> versions = stored.read(in).versions;
            return new KeyHistory(
                    versions, versions.stream().mapToLong(Version::charge).sum());
        }
    };

    /** Returns the history after a write. {@code before} is null for a new key. */
    static KeyHistory after(@Nullable KeyHistory before, Version written) {
        List<Version> older = before == null ? List.of() : before.versions;
        List<Version> versions = new ArrayList<>(Math.min(older.size() + 1, Limits.KEY_VERSIONS));
        versions.add(written);
        for (int i = 0; i < Math.min(older.size(), Limits.KEY_VERSIONS - 1); i++) {
            versions.add(older.get(i));
        }
        return new KeyHistory(versions, versionBytesAfter(before, written));
    }

    static long versionBytesAfter(@Nullable KeyHistory before, Version written) {
        long bytes = written.charge();
        if (before != null) {
            bytes += before.versionBytes;
            for (int i = Limits.KEY_VERSIONS - 1; i < before.versions.size(); i++) {
                bytes -= before.versions.get(i).charge();
            }
        }
        return bytes;
    }

    Version current() {
        return versions.get(0);
    }

    long charge(String key) {
        return Table.charge(key) + versionBytes;
    }
}
