package io.zab.runtime.backup;

import io.zab.ZabException;
import io.zab.message.SnapshotHeader;
import io.zab.runtime.continuous.ClusterFiles;
import io.zab.runtime.continuous.Moment;
import io.zab.runtime.continuous.Period;
import io.zab.runtime.continuous.Position;
import io.zab.storage.Backup;
import io.zab.storage.BackupFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A backup file, or a cluster's folder at a moment, opened for reading.
 *
 * @param end the record up to which the backup holds the state
 * @param notes what the user must know about the files, in sentences
 */
public record BackupSource(Backup backup, Position end, List<String> notes) implements Closeable {
    /** @throws ZabException if the source is unusable, does not cover the moment, or cannot be read to its end */
    public static BackupSource open(Path source, Moment moment) throws IOException {
        FolderBackup.requireFolder(source, moment);
        if (!FolderBackup.isFolder(source)) {
            return ofFile(source);
        }
        ClusterFiles files = ClusterFiles.of(source);
        return ofFolder(files, files.reach(moment));
    }

    /** Like {@link #open}, but a folder's end may be at a gap, because the user confirms the loss. */
    public static BackupSource openForRestore(Path source, Moment moment) throws IOException {
        if (!(moment instanceof Moment.End) || !FolderBackup.isFolder(source)) {
            return open(source, moment);
        }
        ClusterFiles files = ClusterFiles.of(source);
        Period period = files.furthest();
        String gap = files.describeGap(period);
        BackupSource opened = ofFolder(files, period);
        if (gap != null) {
            opened.notes().addFirst(gap);
        }
        return opened;
    }

    private static BackupSource ofFolder(ClusterFiles files, Period period) throws IOException {
        List<String> notes = new ArrayList<>(files.damaged().values());
        return new BackupSource(new FolderBackup(files, period), period.end(), notes);
    }

    private static BackupSource ofFile(Path file) throws IOException {
        BackupFile backup = BackupFile.open(file);
        List<String> notes = new ArrayList<>();
        // A node's snapshot has the format of a backup, and can be restored.
        if (BackupFile.isNamedLikeSnapshot(file)) {
            notes.add(file + " is a snapshot from a data directory. It can be restored, but lacks the later writes in"
                    + " that directory's log. Salvage the directory to keep them");
        }
        noteLaterLog(file, backup.header(), notes);
        return new BackupSource(backup, new Position(backup.header().place(), 0), notes);
    }

    private static void noteLaterLog(Path file, SnapshotHeader header, List<String> notes) {
        try {
            ClusterFiles beside = ClusterFiles.beside(file, header);
            if (beside != null && beside.lastKnown().isAfter(header.zxid())) {
                notes.add("Log files beside " + file + " hold later writes, up to " + beside.lastKnown()
                        + ". To include them, give the cluster's folder instead: " + beside.home());
            }
        } catch (IOException | ZabException _) {
            // The file itself is usable.
        }
    }

    void logNotes() {
        notes.forEach(note -> OfflineReplay.LOG.warn("{}", note));
    }

    @Override
    public void close() throws IOException {
        backup.close();
    }
}
