package io.zab.recipes.internal.format.config;

import io.zab.Codec;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Charges;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The latest versions of one key. Immutable. */
public final class KeyHistory {
    private record Stored(List<Version> versions) {}

    public static final Codec<KeyHistory> CODEC = new Codec<>() {
        private final Codec<Stored> stored = Codec.records(Stored.class);

        @Override
        public void write(KeyHistory history, DataOutput out) throws IOException {
            stored.write(new Stored(history.versions()), out);
        }

        @Override
        public KeyHistory read(DataInput in) throws IOException {
            List<Version> versions = stored.read(in).versions;
            return new KeyHistory(
                    versions.toArray(Version[]::new),
                    versions.stream()
                            .mapToInt(version -> (int) version.charge())
                            .toArray(),
                    versions.stream().mapToLong(Version::charge).sum());
        }
    };

    private final Version[] versions;
    /** The charge of each version. Reading it from an old version would cost each write two cache misses. */
    private final int[] charges;

    private final long versionBytes;

    private KeyHistory(Version[] versions, int[] charges, long versionBytes) {
        this.versions = versions;
        this.charges = charges;
        this.versionBytes = versionBytes;
    }

    /** Returns the history after a write. {@code before} is null for a new key. */
    public static KeyHistory after(@Nullable KeyHistory before, Version written) {
        int kept = before == null ? 0 : Math.min(before.versions.length, Limits.KEY_VERSIONS - 1);
        Version[] versions = new Version[kept + 1];
        int[] charges = new int[kept + 1];
        versions[0] = written;
        charges[0] = (int) written.charge();
        if (before != null) {
            System.arraycopy(before.versions, 0, versions, 1, kept);
            System.arraycopy(before.charges, 0, charges, 1, kept);
        }
        return new KeyHistory(versions, charges, versionBytesAfter(before, written));
    }

    public static long versionBytesAfter(@Nullable KeyHistory before, Version written) {
        long bytes = written.charge();
        if (before != null) {
            bytes += before.versionBytes;
            for (int i = Limits.KEY_VERSIONS - 1; i < before.charges.length; i++) {
                bytes -= before.charges[i];
            }
        }
        return bytes;
    }

    /** Returns at least one version, newest first. */
    public List<Version> versions() {
        return List.of(versions);
    }

    /** Adds the revisions of the later versions. Returns false if the history may have dropped one. */
    boolean collectRevisionsAfter(long seen, Set<Long> into) {
        for (Version version : versions) {
            if (version.revision() <= seen) {
                return true;
            }
            into.add(version.revision());
        }
        return versions.length < Limits.KEY_VERSIONS;
    }

    public Version current() {
        return versions[0];
    }

    public long charge(String key) {
        return Charges.ofRow(key) + versionBytes;
    }
}
