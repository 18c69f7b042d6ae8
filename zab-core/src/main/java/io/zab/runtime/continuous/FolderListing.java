package io.zab.runtime.continuous;

import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.message.FormationId;
import io.zab.message.SnapshotHeader;
import io.zab.storage.BackupFile;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The heads of the full backups and log files in a folder. Only a file's contents decide its cluster and position. */
final class FolderListing {
    /** A full backup whose state is not verified yet. */
    record Base(Path file, SnapshotHeader header) {
        FormationId cluster() {
            return header.configurations().getLast().configuration().formation();
        }
    }

    /** In the order of their zxids. */
    final List<Base> bases = new ArrayList<>();

    /** In the order of their numbers. */
    final List<LogFile> logs = new ArrayList<>();

    /** Describes each file or folder that cannot be read. */
    final SortedMap<Path, String> unreadable = new TreeMap<>();

    /** For each folder, the highest record that was found in a file with a corrupt head. */
    final Map<Path, Zxid> hidden = new HashMap<>();

    /** @param depth how many levels of subfolders to read */
    FolderListing(Path folder, int depth) throws IOException {
        addFolder(folder, depth);
        bases.sort(Comparator.comparing((Base base) -> base.header().zxid()).thenComparing(Base::file));
        logs.sort(Comparator.comparingLong(file -> file.name().number()));
    }

    static List<Path> entries(Path folder) throws IOException {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(folder)) {
            all.forEach(entry -> entries.add(folder.resolve(String.valueOf(entry.getFileName()))));
        } catch (DirectoryIteratorException e) {
            throw new IOException("cannot list " + folder + ": " + e.getCause(), e);
        }
        return entries;
    }

    private void addFolder(Path folder, int depth) throws IOException {
        for (Path entry : entries(folder)) {
            try {
                add(entry, depth);
            } catch (NoSuchFileException _) {
                // A running node has just deleted it.
            } catch (LogFile.CorruptHead e) {
                hidden.merge(folder, e.later, Zxid::max);
                unreadable.put(entry, String.valueOf(e.getMessage()));
            } catch (IOException e) {
                unreadable.put(entry, describe(entry, e));
            }
        }
    }

    static String describe(Path file, IOException e) {
        return "Cannot read " + file + ": " + e + ". Check the disk and permissions";
    }

    private void add(Path entry, int depth) throws IOException {
        LogFile.Name name = LogFile.Name.parse(entry);
        if (name != null) {
            LogFile file = LogFile.open(name);
            if (file != null) {
                logs.add(file);
            }
        } else if (entry.toString().endsWith(".backup")) {
            try (BackupFile backup = BackupFile.openUnverified(entry)) {
                bases.add(new Base(entry, backup.header()));
            } catch (ZabException e) {
                if (Files.exists(entry)) {
                    unreadable.put(entry, String.valueOf(e.getMessage()));
                }
            }
        } else if (depth > 0
                && !entry.endsWith("lost+found")
                && Files.isDirectory(entry)
                && !BackupFile.isDataDirectory(entry)) {
            // A data directory may keep the state that a repair has replaced.
            addFolder(entry, depth - 1);
        }
    }
}
