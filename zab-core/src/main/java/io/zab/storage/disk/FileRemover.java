package io.zab.storage.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Deletes files at once, but leaves freeing the space of large ones to a {@link SpaceReclaimer}. Thread-safe. */
final class FileRemover implements AutoCloseable {
    private static final int UNSYNCED_SEGMENTS_MAX = 8;

    private final SpaceReclaimer reclaimer = new SpaceReclaimer();
    /** Deleted segments. A power loss could bring them back, so they stay whole until their folder is synced. */
    private final List<FileChannel> unsyncedSegments = new ArrayList<>();

    /**
     * Deletes a file, if it exists.
     *
     * @param isSegment whether it is a log segment, which has no reader once it is deleted; a snapshot may have one
     */
    void delete(Path file, boolean isSegment) throws IOException {
        FileChannel channel = openIfLarge(file);
        boolean deleted = false;
        try {
            deleted = Files.deleteIfExists(file);
        } finally {
            if (channel != null && !(deleted && isSegment && keepUntilSynced(channel))) {
                reclaimer.reclaim(channel, false);
            }
        }
    }

    /** Opens a large file that has no other name. A hard link, such as a backup, must keep its content. */
    private static @Nullable FileChannel openIfLarge(Path file) {
        try {
            return sizeIfOnlyName(file) > SpaceReclaimer.STEP_BYTES
                    ? FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)
                    : null;
        } catch (IOException _) {
            // No descriptor is free. A plain delete works.
            return null;
        }
    }

    /** Returns the size of a regular file that is known to have no other hard link, and otherwise -1. */
    static long sizeIfOnlyName(Path file) {
        try {
            Map<String, Object> found =
                    Files.readAttributes(file, "unix:nlink,size,isRegularFile", LinkOption.NOFOLLOW_LINKS);
            boolean only =
                    Integer.valueOf(1).equals(found.get("nlink")) && Boolean.TRUE.equals(found.get("isRegularFile"));
            return only && found.get("size") instanceof Long size ? size : -1;
        } catch (IOException | UnsupportedOperationException _) {
            // The file is missing, or this is not a Unix file system.
            return -1;
        }
    }

    private synchronized boolean keepUntilSynced(FileChannel segment) {
        return unsyncedSegments.size() < UNSYNCED_SEGMENTS_MAX && unsyncedSegments.add(segment);
    }

    /** Reports that all earlier deletions of segments are durable. */
    void onLogFolderSynced() {
        release(true);
    }

    private synchronized void release(boolean shrink) {
        unsyncedSegments.forEach(segment -> reclaimer.reclaim(segment, shrink));
        unsyncedSegments.clear();
    }

    @Override
    public void close() {
        release(false);
        reclaimer.close();
    }
}
