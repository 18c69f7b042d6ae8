package io.zab.server.zookeeper.export;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.zookeeper.server.TxnLogEntry;
import org.jspecify.annotations.Nullable;

/** The snapshots and logs of one ZooKeeper server, each in ascending order of zxid. */
public final class SourceFiles {
    private static final String VERSION_FOLDER = "version-2";
    private static final String ZXID = "([0-7][0-9a-f]{15}|[0-9a-f]{1,15})";
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\." + ZXID + "(\\.gz|\\.snappy)?");
    private static final Pattern LOG = Pattern.compile("log\\." + ZXID);

    /** A file with the zxid in its name. A snapshot is complete up to that zxid, and a log starts with it. */
    record Entry(Path path, long zxid, long bytes, FileTime modified) {}

    /** A private copy of a file. Closing deletes it. */
    record Copy(Path path) implements Closeable {
        @Override
        public void close() throws IOException {
            Files.deleteIfExists(path);
        }
    }

    private final Path snapshotFolder;
    private final Path logFolder;
    private final Path scratch;
    private final List<Entry> snapshots;
    private final List<Entry> logs;

    private SourceFiles(Path snapshotFolder, Path logFolder, Path scratch) throws IOException {
        this.snapshotFolder = snapshotFolder;
        this.logFolder = logFolder;
        this.scratch = scratch;
        this.snapshots = entries(snapshotFolder, SNAPSHOT);
        this.logs = entries(logFolder, LOG);
    }

    /** Lists a server's files, and refuses directories that cannot be complete. Copies will go to {@code scratch}. */
    static SourceFiles list(Path dataDir, @Nullable Path logDir, Path scratch) throws IOException {
        Path snapshotFolder = versionFolder("--from", dataDir);
        Path logFolder = logDir == null ? snapshotFolder : versionFolder("--log-dir", logDir);
        if (Files.isSameFile(scratch, snapshotFolder) || Files.isSameFile(scratch, logFolder)) {
            throw new ExportException("--out is among ZooKeeper's own files", "Choose another directory");
        }
        SourceFiles files = new SourceFiles(snapshotFolder, logFolder, scratch);
        files.requireSnapshotsAndLogs();
        return files;
    }

    /** Returns the last zxid in a folder's logs, or 0. Unlike ZooKeeper's reader, it does not delete an empty log. */
    public static long lastLoggedZxid(Path folder) throws IOException {
        LogReader.raiseDecoderLimit();
        List<Entry> logs = entries(folder, LOG);
        long last = 0;
        for (int i = logs.size() - 1; i >= 0 && last == 0; i--) {
            Entry log = logs.get(i);
            try (LogReader reader = new LogReader(log.path(), log.path())) {
                for (TxnLogEntry entry = reader.next(); entry != null; entry = reader.next()) {
                    last = entry.getHeader().getZxid();
                }
            } catch (ExportException _) {
                // A server with a corrupt log must be able to import another server's export.
                last = Math.max(last, log.zxid());
            }
        }
        return last;
    }

    private static Path versionFolder(String option, Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new ExportException(option + " " + directory + " is not a directory", "Check the path");
        }
        Path inner = directory.resolve(VERSION_FOLDER);
        return Files.isDirectory(inner) ? inner : directory;
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    private static List<Entry> entries(Path folder, Pattern names) throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (Path file : filesIn(folder)) {
            Matcher name = names.matcher(String.valueOf(file.getFileName()));
            if (name.matches()) {
                BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                entries.add(new Entry(
                        file, Long.parseLong(name.group(1), 16), attributes.size(), attributes.lastModifiedTime()));
            }
        }
        entries.sort(Comparator.comparingLong(Entry::zxid));
        return entries;
    }

    private void requireSnapshotsAndLogs() throws IOException {
        if (snapshots.isEmpty()) {
            throw new ExportException(
                    snapshotFolder + " has no ZooKeeper snapshot",
                    "Set --from to the dataDir of zoo.cfg. ZooKeeper 3.4 may not have written one yet: start and stop"
                            + " a newer version with -Dzookeeper.snapshot.trust.empty=true");
        }
        if (logs.isEmpty()) {
            throw new ExportException(
                    logFolder + " has no transaction log, so the latest writes would be lost",
                    "Set --log-dir to the dataLogDir of zoo.cfg. If this server has never logged a write, start it,"
                            + " connect a client and stop it");
        }
        if (!Files.isSameFile(snapshotFolder, logFolder)
                && !entries(snapshotFolder, LOG).isEmpty()) {
            throw new ExportException(
                    "both " + snapshotFolder + " and " + logFolder + " have transaction logs",
                    "Use --log-dir only if zoo.cfg sets dataLogDir, and move logs that ZooKeeper does not use");
        }
        for (Path file : filesIn(logFolder)) {
            String name = String.valueOf(file.getFileName());
            if (name.startsWith("log.") && !LOG.matcher(name).matches()) {
                throw new ExportException(
                        file + " may be a renamed or compressed transaction log",
                        "Restore it as log.<zxid>, or move it away");
            }
        }
    }

    List<Entry> snapshots() {
        return snapshots;
    }

    /** Returns the logs that may hold a transaction after this zxid, and at least the newest one. */
    List<Entry> logsAfter(long zxid) {
        int first = 0;
        while (first + 1 < logs.size() && logs.get(first + 1).zxid() - 1 <= zxid) {
            first++;
        }
        return logs.subList(first, logs.size());
    }

    /** Returns the last epoch that the server has joined, or 0 for a standalone server. */
    long currentEpoch() throws IOException {
        Path file = snapshotFolder.resolve("currentEpoch");
        try {
            return Integer.parseInt(
                    Files.readString(file, StandardCharsets.ISO_8859_1).strip());
        } catch (NoSuchFileException _) {
            return 0;
        } catch (NumberFormatException _) {
            throw ExportException.corrupt(file + " does not hold a number");
        }
    }

    /** Copies a file. The copy keeps the extension, which tells how a snapshot is compressed. */
    Copy copy(Entry entry) throws IOException {
        Copy copy = new Copy(
                Files.createTempFile(scratch, ".zookeeper-", "-" + entry.path().getFileName()));
        copy.path().toFile().deleteOnExit();
        try (OutputStream out = Files.newOutputStream(copy.path())) {
            Files.copy(entry.path(), out);
            return copy;
        } catch (IOException e) {
            copy.close();
            throw new ExportException(
                    "copying " + entry.path() + " to " + scratch + " failed (" + e + ")",
                    "Check the file's permissions and the free space");
        }
    }

    /** Throws if a server is using the files, or has changed them since they were listed. */
    void requireStopped() throws IOException {
        String finding = RunningServer.find(snapshotFolder.toRealPath(), logFolder.toRealPath());
        if (finding == null
                && !(snapshots.equals(entries(snapshotFolder, SNAPSHOT)) && logs.equals(entries(logFolder, LOG)))) {
            finding = "its files changed during the export";
        }
        if (finding != null) {
            throw new ExportException(
                    "ZooKeeper is still running: " + finding, "Stop all servers of the ensemble, then export again");
        }
    }
}
