package io.zab.runtime.ondisk;

import io.zab.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** The temporary folders in which {@link io.zab.DatabaseFiles} collects a copy. Each has the name of its database and a suffix. */
public final class CopyFolders {
    private static final String INFIX = ".copy-";
    private static final long SPARE_BYTES_MAX = 256 << 20;

    private CopyFolders() {}

    /** Returns an unused name on the database's volume, so that hard links work. */
    public static Path beside(Path database) {
        return database.resolveSibling(database.getFileName() + INFIX + UUID.randomUUID());
    }

    /** Throws unless the rest of a copy leaves space for the log and the live database, whose failed writes would stop the node. */
    public static void requireSpace(Path database, Path copy) throws IOException {
        if (!Files.exists(database)) {
            return; // An open connection may still hold the last copy.
        }
        long rest = FolderTree.size(database) - (Files.exists(copy) ? FolderTree.size(copy) : 0);
        long needed = rest + Math.min(rest / 2, SPARE_BYTES_MAX);
        long free = database.toFile().getUsableSpace();
        if (needed > free && database.toFile().getTotalSpace() > 0) {
            throw new IOException("a copy of " + database + " needs " + (needed >> 20) + " MiB, but " + (free >> 20)
                    + " MiB are free. Add disk space");
        }
    }

    /** Returns whether this is the copy of a database that a data directory has created; see {@link StateFolders}. */
    static boolean belongsTo(long owner, Path entry) {
        String name = String.valueOf(entry.getFileName());
        String database = name.substring(0, Math.max(0, name.indexOf(INFIX)));
        return FileDisk.isDatabase(database) && UUID.fromString(database).getMostSignificantBits() == owner;
    }
}
