package io.zab.server.zookeeper.export;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** A new {@code dataDir} for ZooKeeper. Its folder {@code version-2} appears only when it is complete. */
final class TargetDirectory {
    private final Path directory;

    /** Throws unless the directory is missing or empty, and outside the source. */
    TargetDirectory(Path directory, Path source) throws IOException {
        this.directory = directory.toAbsolutePath();
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)
                && !(Files.isDirectory(directory) && list(directory).isEmpty())) {
            throw new ExportException(directory + " is not an empty directory", "Choose another --out");
        }
        for (Path above = this.directory.normalize(); above != null; above = above.getParent()) {
            if (Files.exists(above) && above.toRealPath().startsWith(source.toRealPath())) {
                throw new ExportException(directory + " is inside " + source, "Choose another --out");
            }
        }
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(entry -> !entry.endsWith("lost+found")).toList();
        }
    }

    /** Writes the files of a server whose last transaction has this zxid. */
    void write(SnapshotWriter snapshot, long zxid) throws IOException {
        long epoch = zxid >> Integer.SIZE;
        // Only its owner can open a temporary directory, which protects the tree's secrets.
        Path draft = Files.createTempDirectory(Files.createDirectories(directory), "incomplete-");
        try {
            Path file = draft.resolve("snapshot." + Long.toHexString(zxid));
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
                snapshot.writeTo(out);
            }
            sync(file);
            sync(Files.writeString(draft.resolve("currentEpoch"), Long.toString(epoch)));
            sync(Files.writeString(draft.resolve("acceptedEpoch"), Long.toString(epoch)));
            syncFolder(draft);
            Files.move(draft, directory.resolve("version-2"), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            for (Path file : list(draft)) {
                Files.delete(file);
            }
            Files.delete(draft);
            throw new ExportException("writing to " + directory + " failed (" + e + ")", "Check the free space");
        }
        syncFolder(directory);
        syncFolder(directory.resolve(".."));
    }

    private static void sync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    private static void syncFolder(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (AccessDeniedException _) {
            // Windows cannot open a directory.
        }
    }
}
