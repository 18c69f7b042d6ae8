package io.zab.runtime.ondisk;

import io.zab.OnDiskState;
import io.zab.Snapshot;
import io.zab.TypedStateMachine;
import io.zab.ZabException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Refuses a first state from a folder in which the store finds nothing. Most stores would create an empty database there. */
public final class SourceCheck {
    private record Opened(List<Path> names, @Nullable Long rows) {}

    private SourceCheck() {}

    /** Opens a copy in {@code parent}, but only if the source has none of the files of an empty database. The store must be closed. */
    public static void run(
            TypedStateMachine<?, ?> machine, OnDiskState store, Snapshot files, Path source, Path parent) {
        try {
            Opened empty = restore(machine, store, out -> machine.snapshot().writeTo(out), parent);
            if (empty.rows != null
                    && empty.names.stream().noneMatch(name -> Files.exists(source.resolve(name.toString())))
                    && empty.rows.equals(restore(machine, store, files, parent).rows)) {
                throw new ZabException("The state machine finds no data in " + source + ", which has none of the files "
                        + empty.names + ". Pass the database's own folder. Nothing was written");
            }
        } catch (ZabException e) {
            throw e;
        } catch (IOException | RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(SourceCheck.class)
                    .warn("Cannot check the database in {}. Try the backup with Backups.load", source, e);
        }
    }

    private static Opened restore(TypedStateMachine<?, ?> machine, OnDiskState store, Snapshot state, Path parent)
            throws IOException {
        Path root = Files.createTempDirectory(parent, "zab-check-");
        Closeable delete = () -> FolderTree.delete(root);
        Closeable close = store::close;
        try (delete) {
            Path folder = Files.createDirectory(root.resolve("state"));
            Path packed = root.resolve("snapshot");
            store.open(folder);
            try (close) {
                store.commit(new byte[1]);
                try (var out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(packed)))) {
                    state.writeTo(out);
                }
                try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(packed)))) {
                    machine.restore(in);
                }
                store.commit(new byte[1]);
                return new Opened(
                        FolderTree.children(folder).stream()
                                .map(Path::getFileName)
                                .toList(),
                        hash(store.replicaContents()));
            }
        }
    }

    private static @Nullable Long hash(@Nullable Snapshot rows) throws IOException {
        if (rows == null) {
            return null;
        }
        CRC32C hash = new CRC32C();
        rows.writeTo(new DataOutputStream(new CheckedOutputStream(OutputStream.nullOutputStream(), hash)));
        return hash.getValue();
    }
}
