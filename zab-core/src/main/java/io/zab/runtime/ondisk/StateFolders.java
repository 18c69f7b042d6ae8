package io.zab.runtime.ondisk;

import io.zab.OnDiskState;
import io.zab.Zxid;
import io.zab.protocol.ondisk.Database;
import io.zab.storage.Checkpoint;
import io.zab.storage.DiskFile;
import io.zab.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folders of an application's database, each named by its id. The first half of an id comes from the data directory's storage
 * id, so that a node never deletes a folder that another directory has created.
 */
final class StateFolders implements Database {

    private final Path root;
    private final long owner;
    private final OnDiskState state;
    private final BiConsumer<String, @Nullable Throwable> warnings;

    StateFolders(Path root, long owner, OnDiskState state, BiConsumer<String, @Nullable Throwable> warnings) {
        this.root = root;
        this.owner = owner;
        this.state = state;
        this.warnings = warnings;
    }

    Path path(UUID folder) {
        return root.resolve(folder.toString());
    }

    /** The file with the zxid of a folder's last checkpoint. It shows without opening the database that a log is older. */
    private Path marker(UUID folder) {
        return root.resolve(folder + Checkpoint.MARKER_SUFFIX);
    }

    @Override
    public SortedMap<UUID, Zxid> folders() throws IOException {
        SortedMap<UUID, Zxid> own = new TreeMap<>();
        for (UUID folder : list()) {
            if (folder.getMostSignificantBits() == owner) {
                Path marker = marker(folder);
                byte[] zxid = Files.exists(marker) ? Files.readAllBytes(marker) : new byte[0];
                own.put(
                        folder,
                        zxid.length == Long.BYTES
                                ? new Zxid(Math.max(0, ByteBuffer.wrap(zxid).getLong()))
                                : Zxid.NONE);
            }
        }
        return own;
    }

    /** Returns the folders of all data directories. */
    List<UUID> list() throws IOException {
        List<UUID> folders = new ArrayList<>();
        try (Stream<Path> entries = Files.list(root)) {
            entries.map(entry -> entry.getFileName().toString())
                    .filter(FileDisk::isDatabase)
                    .map(UUID::fromString)
                    .filter(folder -> folder.getMostSignificantBits() == owner || FileDisk.hasMarker(path(folder)))
                    .forEach(folders::add);
        }
        return folders;
    }

    @Override
    public boolean exists(UUID folder) throws IOException {
        if (!Files.isDirectory(path(folder))) {
            return false;
        }
        try (Stream<Path> entries = Files.list(path(folder))) {
            return entries.findAny().isPresent();
        }
    }

    @Override
    public UUID create() throws IOException {
        UUID folder = new UUID(owner, UUID.randomUUID().getLeastSignificantBits());
        try (FileDisk disk = new FileDisk(root)) {
            disk.createFolder(folder.toString());
            disk.open(folder + Checkpoint.MARKER_SUFFIX, true).close();
        }
        return folder;
    }

    @Override
    public void delete(UUID folder) {
        try {
            FolderTree.delete(path(folder));
            Files.deleteIfExists(marker(folder));
        } catch (IOException e) {
            warnings.accept(
                    "the unused database in " + path(folder) + " could not be deleted. The next start tries again", e);
        }
    }

    /** Deletes the copies that a crash has left, whose hard links keep deleted files alive. */
    void deleteCopies() throws IOException {
        for (Path entry : FolderTree.children(root)) {
            try {
                if (CopyFolders.belongsTo(owner, entry)) {
                    FolderTree.delete(entry);
                }
            } catch (IOException e) {
                warnings.accept("the unused copy in " + entry + " could not be deleted. The next start tries again", e);
            }
        }
    }

    /** Makes the folder and the names in it durable, before a checkpoint names it. Snapshot thread. */
    void pin(UUID folder, Zxid checkpoint) throws IOException {
        try (FileDisk disk = new FileDisk(root);
                DiskFile marker = disk.open(folder + Checkpoint.MARKER_SUFFIX, true)) {
            marker.write(0, ByteBuffer.allocate(Long.BYTES).putLong(0, checkpoint.value()));
            disk.syncDirectory(folder.toString());
            disk.syncDirectory("");
        }
    }

    @Override
    public byte @Nullable [] open(UUID folder) throws IOException {
        return state.open(path(folder));
    }

    @Override
    public void commit(byte[] bookmark) throws IOException {
        state.commit(bookmark);
    }

    @Override
    public void sync() throws IOException {
        state.sync();
    }

    @Override
    public void close() throws IOException {
        state.close();
    }
}
