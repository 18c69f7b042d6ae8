package io.zab.runtime.ondisk;

import io.zab.runtime.mount.StateMachineFailure;
import java.io.File;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses the advice after a database has thrown. Unlike a state on the heap, it often fails on one node and without a bug. */
final class DatabaseAdvice {
    private static final long FULL_BYTES = 1 << 20;
    private static final int CAUSES_MAX = 16;

    /** A rollback may have freed the space again, so the words of the system and of SQLite count too. */
    private static final Pattern FULL = Pattern.compile(
            "(?i)no space left on device|disk (is )?full|disk quota exceeded|not enough space on the disk");

    private DatabaseAdvice() {}

    static String after(Throwable failure, Path folder, String ifBug) {
        File disk = folder.toFile();
        long free = disk.getUsableSpace();
        String where = "the disk of " + folder + " (" + (free >> 20) + " MiB free)";
        boolean full = (free < FULL_BYTES && disk.getTotalSpace() > 0)
                || Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(CAUSES_MAX)
                        .anyMatch(cause -> FULL.matcher(cause.toString()).find());
        return full
                ? "The disk is full. Free some space on " + where + ", then restart"
                : "If only this node stops, check " + where + " and restart; if its database is corrupt, "
                        + StateMachineFailure.REPLACE_DIRECTORY + ". If all nodes stop, "
                        + Character.toLowerCase(ifBug.charAt(0)) + ifBug.substring(1);
    }
}
