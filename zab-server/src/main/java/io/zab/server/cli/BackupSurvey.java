package io.zab.server.cli;

import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.runtime.continuous.ClusterFiles;
import io.zab.runtime.continuous.Period;
import io.zab.storage.BackupFile;
import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Verifies the backups below a folder. Only a file's contents decide its cluster and position, because copies change names and times. */
final class BackupSurvey extends SimpleFileVisitor<Path> {
    private static final Pattern SCHEDULED = Pattern.compile("\\d+-(\\d{8}T\\d{6}Z)-\\d+\\.backup");

    record Backup(String clusterId, Zxid zxid, long bytes, Path file) {
        /** Returns the time in a scheduled backup's name. It orders only files with the same state. */
        private String time() {
            Matcher name = SCHEDULED.matcher(String.valueOf(file.getFileName()));
            return name.matches() ? name.group(1) : "";
        }
    }

    record Cluster(Backup latest, int intact) {}

    /** @param gap says why the last period is not the end, or is null */
    record Log(
            Path folder,
            int files,
            List<Period> periods,
            @Nullable String gap) {}

    private final Map<String, Log> logs = new HashMap<>();
    private final Map<String, List<Backup>> byCluster = new HashMap<>();
    private final SortedMap<Path, String> damaged = new TreeMap<>();

    private BackupSurvey() {}

    static BackupSurvey of(Path folder) throws IOException {
        BackupSurvey survey = new BackupSurvey();
        Files.walkFileTree(folder, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, survey);
        return survey;
    }

    /** Verifies the log files of continuous backups. */
    void addLogs(Path folder) throws IOException {
        for (ClusterFiles files : ClusterFiles.all(folder)) {
            files.verifyLogs();
            List<Period> periods = files.logFileCount() == 0 ? List.of() : files.periods();
            if (!periods.isEmpty()) {
                String gap = files.describeGap(periods.getLast());
                logs.put(files.clusterId(), new Log(files.home(), files.logFileCount(), periods, gap));
            }
            files.damaged().forEach(damaged::putIfAbsent);
        }
    }

    /** Returns null if the cluster has no log files. */
    @Nullable
    Log logOf(String clusterId) {
        return logs.get(clusterId);
    }

    /** Returns the clusters in the order of their paths. Positions of different clusters cannot be compared. */
    List<Cluster> clusters() {
        var order =
                Comparator.comparing(Backup::zxid).thenComparing(Backup::time).thenComparing(Backup::file);
        return byCluster.values().stream()
                .map(backups -> new Cluster(Collections.max(backups, order), backups.size()))
                .sorted(Comparator.comparing(cluster -> cluster.latest().file()))
                .toList();
    }

    /** Returns what cannot be read or restored, each with a sentence that names it. */
    SortedMap<Path, String> damaged() {
        return damaged;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        try {
            if (isBackup(file, attributes)) {
                add(file, attributes.size());
            }
        } catch (ZabException e) {
            report(file, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return visitFileFailed(file, e);
        }
        return FileVisitResult.CONTINUE;
    }

    /** Leaves out unfinished backups, and a node's snapshots, which lack the writes in its log. */
    private static boolean isBackup(Path file, BasicFileAttributes attributes) throws IOException {
        String name = String.valueOf(file.getFileName());
        return name.endsWith(".backup")
                || (attributes.isRegularFile()
                        && !name.endsWith(".tmp")
                        && !BackupFile.isNamedLikeSnapshot(file)
                        && BackupFile.startsLikeBackup(file));
    }

    private void add(Path file, long bytes) throws IOException {
        try (BackupFile backup = BackupFile.open(file)) {
            var configurations = backup.header().configurations();
            String id = configurations.getLast().configuration().formation().toString();
            byCluster
                    .computeIfAbsent(id, _ -> new ArrayList<>())
                    .add(new Backup(id, backup.header().zxid(), bytes, file));
        }
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException e) {
        if (!(e instanceof FileSystemLoopException) && !file.endsWith("lost+found")) {
            report(file, "Cannot read " + file + ": " + e + ". Check the disk and permissions");
        }
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException e) {
        return e == null ? FileVisitResult.CONTINUE : visitFileFailed(folder, e);
    }

    private void report(Path file, String problem) {
        // A running node may just have deleted an old backup.
        if (!Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
            damaged.put(file, problem);
        }
    }
}
