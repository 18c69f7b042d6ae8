package io.zab.runtime.continuous;

import io.zab.Zxid;
import io.zab.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Deletes log files from one node's folder. It never deletes a full backup. */
public final class LogCleanup {
    /** A copy that an operator has put beside these must not keep the log for ever. */
    private static final Pattern SCHEDULED = Pattern.compile("\\d{8,18}-\\d{8}T\\d{6}Z-\\d+\\.backup");

    private final Path folder;
    private final FolderListing listing;

    private LogCleanup(Path folder) throws IOException {
        this.folder = folder;
        this.listing = new FolderListing(folder, 0);
        listing.bases.removeIf(base -> !isScheduled(base.file()));
    }

    private static boolean isScheduled(Path file) {
        return SCHEDULED.matcher(String.valueOf(file.getFileName())).matches();
    }

    /** Deletes the files that hold no record after the oldest full backup. */
    public static void deleteUnneeded(Path folder) throws IOException {
        LogCleanup cleanup = new LogCleanup(folder);
        // A backup that cannot be read now may be the oldest.
        if (!cleanup.listing.bases.isEmpty()
                && cleanup.listing.unreadable.keySet().stream().noneMatch(LogCleanup::isScheduled)) {
            List<LogFile> unneeded =
                    cleanup.endingBy(cleanup.listing.bases.getFirst().header().zxid());
            for (LogFile file : unneeded) {
                Files.deleteIfExists(file.path());
                cleanup.deleteCorruptBefore(file.name());
            }
        }
    }

    private void deleteCorruptBefore(LogFile.Name deleted) throws IOException {
        for (Path file : listing.unreadable.keySet()) {
            LogFile.Name name = LogFile.Name.parse(file);
            if (name != null && name.node() == deleted.node() && name.number() < deleted.number()) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Frees space for the log, at the cost of the oldest history. The newest backup keeps its files. Returns whether that was enough. */
    static boolean makeRoomForLog(Path folder, long wantedBytes) throws IOException {
        LogCleanup cleanup = new LogCleanup(folder);
        return !cleanup.listing.bases.isEmpty()
                && cleanup.deleteUntil(
                        wantedBytes,
                        cleanup.endingBy(
                                cleanup.listing.bases.getLast().header().zxid()));
    }

    /** Returns whether the log files take so much more space than a full backup that the log could go on after one. */
    static boolean wouldBackupMakeRoom(Path folder, long wantedBytes) throws IOException {
        LogCleanup cleanup = new LogCleanup(folder);
        return usableBytes(folder) + sizeOf(cleanup.listing.logs) - cleanup.lastBackupBytes() >= wantedBytes;
    }

    /**
     * Frees space after a full backup has failed for lack of it, oldest file first. It deletes nothing if even all files would
     * not make room for a backup of the last one's size. Returns whether it has freed any.
     */
    static boolean makeRoomForBackup(Path folder, long reserveBytes) throws IOException {
        LogCleanup cleanup = new LogCleanup(folder);
        List<FolderListing.Base> bases = cleanup.listing.bases;
        long lastBytes = cleanup.lastBackupBytes();
        Zxid last = bases.isEmpty() ? Zxid.NONE : bases.getLast().header().zxid();
        List<LogFile> all = cleanup.listing.logs.stream()
                .sorted(Comparator.comparing(file -> file.start().zxid()))
                .toList();
        long laterBytes = sizeOf(
                all.stream().filter(file -> !file.start().zxid().isBefore(last)).toList());
        long usable = usableBytes(folder);
        long least = reserveBytes + lastBytes;
        // The state has grown by about the later log at most. With more room than that, the failure had another cause.
        if (all.isEmpty() || usable + sizeOf(all) < least || usable > least + laterBytes) {
            return false;
        }
        cleanup.deleteUntil(Math.max(least, usable + 1 + lastBytes / 4), all);
        return true;
    }

    private long lastBackupBytes() throws IOException {
        return listing.bases.isEmpty() ? 0 : Files.size(listing.bases.getLast().file());
    }

    private static long sizeOf(List<LogFile> files) throws IOException {
        long bytes = 0;
        for (LogFile file : files) {
            bytes += Files.size(file.path());
        }
        return bytes;
    }

    private boolean deleteUntil(long wantedBytes, List<LogFile> oldestFirst) throws IOException {
        // A share may report the freed space only later.
        long usable = usableBytes(folder);
        for (int i = 0; i < oldestFirst.size() && usable < wantedBytes; i++) {
            usable += Files.size(oldestFirst.get(i).path());
            Files.delete(oldestFirst.get(i).path());
        }
        return usable >= wantedBytes;
    }

    /** Returns the files that start before a position and hold no later record, oldest first. One that starts there has its time. */
    private List<LogFile> endingBy(Zxid position) throws IOException {
        List<LogFile> found = new ArrayList<>();
        Map<Integer, Zxid> nextStarts = new HashMap<>();
        for (LogFile file : listing.logs.reversed()) {
            Zxid next = nextStarts.put(file.name().node(), file.start().zxid());
            if (file.start().zxid().isBefore(position)
                    && ((next != null && !next.isAfter(position))
                            || !LogReader.endOf(file).zxid().isAfter(position))) {
                found.add(file);
            }
        }
        found.sort(Comparator.comparing(file -> file.start().zxid()));
        return found;
    }

    static long usableBytes(Path folder) throws IOException {
        try (FileDisk disk = FileDisk.readOnly(folder)) {
            return disk.usableBytes();
        }
    }
}
