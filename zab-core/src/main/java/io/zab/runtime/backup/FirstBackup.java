package io.zab.runtime.backup;

import io.zab.Mount;
import io.zab.OnDiskState;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.TypedStateMachine;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.FormationId;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.protocol.control.MountVersion;
import io.zab.runtime.mount.OpenViews;
import io.zab.runtime.mount.SnapshotSection;
import io.zab.runtime.ondisk.SourceCheck;
import io.zab.storage.BackupFile;
import io.zab.storage.disk.NewFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Writes a backup of a state that no cluster has held yet, for {@link io.zab.Backups#create}. */
public final class FirstBackup {
    private static final Zxid POSITION = Zxid.of(1, 1);

    /** The default limit. The restored cluster adopts its voters' setting. */
    private static final int PAYLOAD_BYTES_MAX = 1 << 20;

    private FirstBackup() {}

    /**
     * Writes the backup.
     *
     * @param mount null for the untyped state machine
     * @param source the folder that the state is read from, if it is known
     */
    public static Zxid create(@Nullable Mount<?, ?, ?> mount, Snapshot state, @Nullable Path source, Path file) {
        // The group releases the view if the file cannot be created.
        try (OpenViews.Group views = new OpenViews().newGroup()) {
            Snapshot view = views.add(state);
            requireOutside(source, file);
            try (NewFile target = NewFile.create(file)) {
                MountVersion section = mount == null
                        ? MountVersion.APPLICATION
                        : new MountVersion(mount.id(), mount.name(), mount.version());
                BackupFile.write(target, header(), 2, SnapshotSection.only(section, view), () -> {}, () -> {});
                target.publish();
            }
            return POSITION;
        } catch (ZabException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new ZabException("Cannot create the backup " + file + ": " + e + ". Nothing was written", e);
        }
    }

    /** See {@link SourceCheck}. */
    public static void checkSource(
            TypedStateMachine<?, ?> machine, OnDiskState store, Snapshot files, Path source, Path file) {
        requireOutside(source, file);
        SourceCheck.run(machine, store, files, source, file.toAbsolutePath().resolveSibling(""));
    }

    private static void requireOutside(@Nullable Path source, Path file) {
        Path parent = file.toAbsolutePath().resolveSibling("");
        try {
            if (source != null
                    && Files.exists(source)
                    && Files.exists(parent)
                    && parent.toRealPath().startsWith(source.toRealPath())) {
                throw new ZabException(
                        "The backup " + file + " would be inside the database " + source + ". Choose another folder");
            }
        } catch (IOException e) {
            throw new ZabException("Cannot create the backup " + file + ": " + e + ". Nothing was written", e);
        }
    }

    /** A restore replaces the voter and the cluster identity. */
    private static SnapshotHeader header() {
        SortedMap<PeerId, StorageId> voters = new TreeMap<>();
        voters.put(PeerId.of(1), new StorageId(UUID.randomUUID()));
        var cluster = new Configuration(new FormationId(UUID.randomUUID()), voters, PAYLOAD_BYTES_MAX);
        var entry = new ConfigurationEntry(POSITION, cluster, POSITION);
        return new SnapshotHeader(POSITION, EpochEnds.of(POSITION, 0), List.of(entry), List.of());
    }
}
