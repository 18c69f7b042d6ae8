package io.zab.runtime.ondisk;

import io.zab.storage.disk.FileDisk;
import java.nio.file.Path;
import java.util.UUID;

/** The temporary folders in which {@link io.zab.DatabaseFiles} collects a copy. Each has the name of its database and a suffix. */
public final class CopyFolders {
    private static final String INFIX = ".copy-";

    private CopyFolders() {}

    /** Returns an unused name on the database's volume, so that hard links work. */
    public static Path beside(Path database) {
        return database.resolveSibling(database.getFileName() + INFIX + UUID.randomUUID());
    }

    /** Returns whether this is the copy of a database that a data directory has created; see {@link StateFolders}. */
    static boolean belongsTo(long owner, Path entry) {
        String name = String.valueOf(entry.getFileName());
        String database = name.substring(0, Math.max(0, name.indexOf(INFIX)));
        return FileDisk.isDatabase(database) && UUID.fromString(database).getMostSignificantBits() == owner;
    }
}
