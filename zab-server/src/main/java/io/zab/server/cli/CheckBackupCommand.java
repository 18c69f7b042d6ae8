package io.zab.server.cli;

import io.zab.Backups;
import io.zab.Zxid;
import io.zab.http.internal.json.Json;
import io.zab.runtime.continuous.Position;
import io.zab.server.cli.BackupSurvey.Backup;
import io.zab.server.cli.BackupSurvey.Cluster;
import io.zab.server.program.Command;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.storage.BackupFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code check-backup} command. */
@CommandLine.Command(
        name = "check-backup",
        description = "Verify all checksums of a backup file and print its zxid, without changing it."
                + " Exits with 1 if the file cannot be restored."
                + " Given a folder, list the latest intact backup of each cluster, how far its log files reach and all damaged files,"
                + " and exit with 1 if none is intact.")
final class CheckBackupCommand extends Command {
    @CommandLine.Option(
            names = "--from",
            required = true,
            paramLabel = "PATH",
            description = "The backup, or a folder with backups at any depth.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path from;

    CheckBackupCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws IOException {
        return Files.isDirectory(nonEmpty("--from", from)) && !BackupFile.isDataDirectory(from)
                ? checkFolder()
                : checkFile();
    }

    private int checkFile() throws IOException {
        Zxid zxid = Backups.verify(from);
        long bytes = Files.size(from);
        terminal.out()
                .println(
                        json
                                ? Json.write(Json.object("zxid", zxid, "file", from.toString(), "bytes", bytes))
                                : describe(from, zxid, bytes));
        return ExitStatus.DONE;
    }

    private static String describe(Path file, Zxid zxid, long bytes) {
        return file + " is intact: the state up to " + zxid + ", " + bytes + " bytes";
    }

    private int checkFolder() throws IOException {
        BackupSurvey survey = BackupSurvey.of(from);
        survey.addLogs(from);
        if (json) {
            printJson(survey);
        } else {
            printText(survey);
        }
        if (survey.clusters().isEmpty()) {
            terminal.err()
                    .println(from
                            + " holds no intact backup. Check the path and the mount, and unpack any compressed files");
            return ExitStatus.FAILED;
        }
        return ExitStatus.DONE;
    }

    private void printText(BackupSurvey survey) {
        List<Cluster> clusters = survey.clusters();
        for (Cluster cluster : clusters) {
            Backup latest = cluster.latest();
            terminal.out().println("cluster " + latest.clusterId() + ", latest of " + cluster.intact() + " intact:");
            terminal.out()
                    .println("  " + Terminal.escapeControls(describe(latest.file(), latest.zxid(), latest.bytes())));
            BackupSurvey.Log log = survey.logOf(latest.clusterId());
            if (log != null) {
                printText(log);
            }
        }
        survey.damaged()
                .values()
                .forEach(problem -> terminal.out().println("damaged: " + Terminal.escapeControls(problem)));
        if (clusters.size() > 1) {
            terminal.out()
                    .println(
                            "These backups are from " + clusters.size()
                                    + " clusters. Choose the one that had your data."
                                    + " A later time or a higher position may belong to a drill, or to an empty cluster that formed after the loss.");
        }
    }

    private void printText(BackupSurvey.Log log) {
        terminal.out()
                .println("  with its log, "
                        + Terminal.escapeControls(log.folder().toString()) + " covers:");
        log.periods().forEach(period -> terminal.out().println("    " + period));
        if (log.gap() != null) {
            terminal.out().println("  " + log.gap() + ".");
        }
    }

    private static Object toJson(Cluster cluster, BackupSurvey.@Nullable Log log) {
        var members = new LinkedHashMap<>(Json.object(
                "clusterId", cluster.latest().clusterId(),
                "zxid", cluster.latest().zxid(),
                "file", cluster.latest().file().toString(),
                "bytes", cluster.latest().bytes(),
                "intact", cluster.intact()));
        if (log != null) {
            members.put("log", toJson(log));
        }
        return members;
    }

    private static Object toJson(BackupSurvey.Log log) {
        var periods = log.periods().stream()
                .map(period -> Json.object("from", toJson(period.start()), "to", toJson(period.end())))
                .toList();
        return Json.object(
                "folder", log.folder().toString(), "files", log.files(), "periods", periods, "gap", log.gap());
    }

    private static Object toJson(Position position) {
        Instant time = position.time();
        return Json.object("zxid", position.zxid(), "time", time == null ? null : time.toString());
    }

    private void printJson(BackupSurvey survey) {
        var clusters = survey.clusters().stream()
                .map(cluster -> toJson(cluster, survey.logOf(cluster.latest().clusterId())))
                .toList();
        var damaged = survey.damaged().entrySet().stream()
                .map(each -> Json.object("file", each.getKey().toString(), "error", each.getValue()))
                .toList();
        terminal.out().println(Json.write(Json.object("clusters", clusters, "damaged", damaged)));
    }
}
