package io.zab.runtime.continuous;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Notices when a backup or a log file leaves a folder, because the later files may then lead from nowhere. Not thread-safe. */
final class DeletedFiles {
    /** A file system's clock may show the same time for two changes that are this far apart. */
    private static final long COARSE_NANOS = 3_000_000_000L;

    private final Path folder;
    private Set<String> names = Set.of();
    private @Nullable FileTime modified;
    private long changedAt;
    private boolean settled;

    DeletedFiles(Path folder) {
        this.folder = folder;
    }

    /** Returns whether a file has gone since the last call. It lists the folder only if that may have changed. */
    boolean check() throws IOException {
        FileTime time = Files.getLastModifiedTime(folder);
        if (!time.equals(modified)) {
            changedAt = System.nanoTime();
        } else if (settled) {
            return false;
        }
        boolean late = System.nanoTime() - changedAt > COARSE_NANOS;
        Set<String> before = names;
        names = FolderListing.entries(folder).stream()
                .map(file -> String.valueOf(file.getFileName()))
                .filter(name -> name.endsWith(".backup") || name.endsWith(".log"))
                .collect(Collectors.toSet());
        modified = time;
        settled = late;
        return !names.containsAll(before);
    }
}
