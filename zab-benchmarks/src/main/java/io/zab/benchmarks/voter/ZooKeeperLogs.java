package io.zab.benchmarks.voter;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.server.persistence.Util;

/** Deletes the old log files of a ZooKeeper observer. ZooKeeper's own purge runs at most once an hour. */
final class ZooKeeperLogs {
    private static final int FILES_KEPT = 2;
    private static final long PERIOD_MILLIS = 1_000;

    private ZooKeeperLogs() {}

    /** Runs until the thread is interrupted. The observer must never restart, because it may then lack a log. */
    static boolean keepPurging(Path dataDirectory) throws IOException, InterruptedException {
        File folder = dataDirectory.resolve("version-2").toFile();
        while (!Thread.currentThread().isInterrupted()) {
            Thread.sleep(PERIOD_MILLIS);
            File[] logs = folder.listFiles(file -> Util.isLogFileName(file.getName()));
            List<File> newestFirst = Util.sortDataDir(logs, "log", false);
            for (File old : newestFirst.stream().skip(FILES_KEPT).toList()) {
                Files.deleteIfExists(old.toPath());
            }
        }
        return true;
    }
}
