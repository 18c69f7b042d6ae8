package io.zab.server.cli;

import io.zab.Backups;
import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.http.internal.json.Json;
import io.zab.runtime.backup.BackupRestore;
import io.zab.runtime.backup.BackupSource;
import io.zab.runtime.backup.FolderBackup;
import io.zab.runtime.continuous.Moment;
import io.zab.runtime.continuous.Position;
import io.zab.runtime.mount.SnapshotMounts;
import io.zab.server.program.Command;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.zookeeper.ZkServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code restore} command. */
@CommandLine.Command(
        name = "restore",
        description = "Create the first data directory of a new cluster from a backup, on one node only."
                + " Everything after the backup is lost."
                + " Without --accept-loss-after, it only verifies the backup and says what would be lost.")
final class RestoreCommand extends Command {
    @CommandLine.Option(
            names = "--from",
            required = true,
            paramLabel = "PATH",
            description = "The backup, or a cluster's folder of backups.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path from;

    @CommandLine.Mixin
    private final MomentOption at = new MomentOption();

    @CommandLine.Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "The data directory to create. It must be missing or empty.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path data;

    @CommandLine.Option(
            names = "--name",
            required = true,
            paramLabel = "NAME",
            description = "The new cluster's name. Prefer one that differs from the old cluster's.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String name;

    @CommandLine.Option(names = "--id", required = true, paramLabel = "N", description = "The restored node's id.")
    private int id;

    @CommandLine.Option(
            names = "--accept-loss-after",
            paramLabel = "ZXID",
            description = "The backup's zxid, such as 7:1234. Confirms that all later writes are lost.")
    private @Nullable String acceptLossAfter;

    @CommandLine.Option(
            names = "--epoch-above",
            paramLabel = "EPOCH",
            defaultValue = "0",
            description = "The highest epoch that any earlier cluster has used. Needed if the clock is unreliable, an"
                    + " earlier restore was ahead of it, or the backup's cluster was restored in the last three hours.")
    private long epochAbove;

    RestoreCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() {
        nonEmpty("--from", from);
        nonEmpty("--data", data);
        inRange("--epoch-above", epochAbove, 0, Long.MAX_VALUE);
        Moment moment = at.moment(this);
        try (BackupSource source = BackupSource.openForRestore(from, moment)) {
            source.notes().forEach(note -> terminal.err().println(Terminal.escapeControls(note) + "."));
            Position end = source.end();
            if (acceptLossAfter == null) {
                throw new CommandFailed(
                        ExitStatus.MISUSED,
                        (FolderBackup.isFolder(from) ? "The files lead to " + end + ". " : "The backup is intact. ")
                                + Backups.describeLoss(end.zxid()) + System.lineSeparator()
                                + "Nothing was written. To restore, add --accept-loss-after " + end.zxid());
            }
            var target = new BackupRestore.Target(data, name, PeerId.of(id), epochAbove);
            print(
                    source,
                    BackupRestore.restore(source.backup(), from, Zxid.parse(acceptLossAfter), target, Instant.now()));
            return ExitStatus.DONE;
        } catch (IllegalArgumentException e) {
            throw misused(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw BackupRestore.unreadable(from, e);
        }
    }

    private void print(BackupSource source, long epoch) throws IOException {
        Zxid zxid = source.end().zxid();
        Instant time = source.end().time();
        String loss = Backups.describeLoss(zxid);
        if (json) {
            terminal.out()
                    .println(Json.write(Json.object(
                            "zxid",
                            zxid,
                            "time",
                            time == null ? null : time.toString(),
                            "epoch",
                            epoch,
                            "cluster",
                            name,
                            "id",
                            id,
                            "data",
                            data.toString(),
                            "warning",
                            loss)));
            return;
        }
        terminal.out()
                .println(
                        "restored " + data + " as node " + id + " of cluster " + name + "; its epochs exceed " + epoch);
        if (time != null) {
            terminal.out().println("It has the state up to " + source.end() + ".");
        }
        terminal.out().println(loss);
        terminal.out()
                .printf(
                        "Restore no other node. This one is the only voter. Next:%n"
                                + "1. On every node, set zab.cluster=%1$s and zab.join-only=true, remove zab.cluster-id,"
                                + " and list all planned voters in zab.peers.%n"
                                + "2. Start node %2$s on this directory and the others on empty ones, with zab start or as your service.%n"
                                + "3. Make the others voters: run zab members --add with their ids, or use Actuator or ClusterAdmin. With zab.follow-peers, that happens by itself.%n",
                        name, id);
        if (SnapshotMounts.contains(
                source.backup(), ZkServer.builder().build().mount().id())) {
            terminal.out()
                    .printf(
                            "For ZooKeeper's data, this directory must be the folder zab of dataDir. Instead of these steps, start"
                                    + " every server with zab zookeeper serve zoo.cfg --name %1$s, or set ZAB_CLUSTER=%1$s in"
                                    + " zookeeper-env.sh for zkServer.sh. That adds the voters of server.N by itself.%n",
                            name);
        }
    }
}
