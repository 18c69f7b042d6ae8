package io.zab.storage.disk;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * Moves a file into a quarantine folder on another file system, where a rename fails. A crash never loses the file.
 *
 * <p>A log or its snapshots may not fit on the other file system, so they stay on theirs: {@code quarantine/1/log}
 * becomes a symbolic link to a new folder {@code log/quarantine-1}. Top-level files are copied, as is everything where
 * links are unavailable.
 */
final class CrossDeviceMove {
    private final FileDisk disk;
    private final Path root;

    CrossDeviceMove(FileDisk disk, Path root) {
        this.disk = disk;
        this.root = root;
    }

    void move(String from, String to) throws IOException {
        String source = folderOf(from);
        String target = folderOf(to);
        if (!source.isEmpty() && isEmptyFolder(root.resolve(target)) && link(target, source)) {
            disk.move(from, to);
            return;
        }
        disk.moveCopy(from, to + ".copying", to);
        disk.syncDirectory(target);
        disk.delete(from);
    }

    /** Durably replaces the empty folder {@code target} with a link to a new folder within {@code source}. */
    private boolean link(String target, String source) throws IOException {
        String parent = folderOf(target);
        String preferred = source + "/" + parent.replace('/', '-');
        String folder = preferred;
        // Deleting a quarantine folder leaves the files that it linked to, and a later quarantine reuses its number.
        for (int i = 2; disk.exists(folder) && !isEmptyFolder(root.resolve(folder)); i++) {
            folder = preferred + "." + i;
        }
        disk.createFolder(folder);
        disk.syncDirectory(source);
        Path relative =
                root.resolve(parent).toRealPath().relativize(root.toRealPath().resolve(folder));
        disk.delete(target);
        boolean linked = true;
        try {
            Files.createSymbolicLink(root.resolve(target), relative);
        } catch (FileSystemException | UnsupportedOperationException _) {
            linked = false;
            disk.createFolder(target);
            disk.delete(folder);
        }
        disk.syncDirectory(parent);
        return linked;
    }

    private static boolean isEmptyFolder(Path folder) throws IOException {
        if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            return !entries.iterator().hasNext();
        }
    }

    private static String folderOf(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('/')));
    }
}
