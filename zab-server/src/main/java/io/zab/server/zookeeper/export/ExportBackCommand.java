package io.zab.server.zookeeper.export;

import io.zab.Zxid;
import io.zab.concurrent.ThreadLimit;
import io.zab.http.internal.json.Json;
import io.zab.server.program.Command;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.zookeeper.ZkTreeReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/** The {@code zookeeper export-back} command. */
@CommandLine.Command(
        name = "export-back",
        description = "Write zab's tree to a new data directory for ZooKeeper, without changing the source."
                + " Sessions and ephemeral nodes are left out.")
public final class ExportBackCommand extends Command {
    /** ZooKeeper refuses a client that has seen a later zxid, so it starts 1,000 of zab's elections after the source. */
    private static final long ZXID_MARGIN = Zxid.of(1_000, 0).value();

    /** ZooKeeper's default jute.maxbuffer is one byte less. */
    private static final long MIB = 1 << 20;
    /** Covers the header and the stat of a request or reply. */
    private static final int HEADER_BYTES = 1024;

    @CommandLine.Option(
            names = "--from",
            required = true,
            paramLabel = "PATH",
            description = "A backup, or the data directory of a stopped node.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path from;

    @CommandLine.Option(
            names = "--out",
            required = true,
            paramLabel = "DIR",
            description = "ZooKeeper's new dataDir. It must be missing or empty.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path out;

    @CommandLine.Option(
            names = "--extended-types",
            description = "Confirm that ZooKeeper will run with extendedTypesEnabled=true, which TTL nodes need.")
    private boolean extendedTypes;

    public ExportBackCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws IOException {
        if (!Files.exists(nonEmpty("--from", from))) {
            throw new ExportException("--from " + from + " does not exist", "Check the path");
        }
        Path source = Files.isDirectory(from.resolve("zab")) ? from.resolve("zab") : from;
        TargetDirectory target = new TargetDirectory(nonEmpty("--out", out), source);
        ZkTreeReader tree = read(source);
        SnapshotWriter snapshot = new SnapshotWriter(tree);
        if (snapshot.ttlNodes > 0 && !extendedTypes) {
            throw new ExportException(
                    "the tree has " + snapshot.ttlNodes
                            + " TTL nodes, which ZooKeeper's defaults take for ephemeral nodes of ended sessions",
                    "Set extendedTypesEnabled=true in zoo.cfg, and add --extended-types");
        }
        // The zxid is not rounded, because ZooKeeper would take the exports of two nodes for equal if their zxids were.
        target.write(snapshot, Math.addExact(tree.lastZxid(), ZXID_MARGIN));
        print(tree, snapshot);
        return ExitStatus.DONE;
    }

    private static ZkTreeReader read(Path source) throws ExportException {
        try {
            return ZkTreeReader.read(source);
        } catch (OutOfMemoryError e) {
            if (ThreadLimit.isCause(e)) {
                throw new ExportException(ThreadLimit.REACHED, ThreadLimit.ADVICE);
            }
            throw new ExportException("the tree does not fit the heap", "Run java with the -Xmx that the node had");
        }
    }

    private void print(ZkTreeReader tree, SnapshotWriter snapshot) {
        String zxid = Zxids.format(tree.lastZxid());
        if (json) {
            terminal.out()
                    .println(Json.write(Json.object(
                            "directory",
                            out.toString(),
                            "zxid",
                            zxid,
                            "nodes",
                            snapshot.nodes,
                            "skippedEphemeralNodes",
                            tree.ephemeralNodes())));
        } else {
            terminal.out().println("exported " + snapshot.nodes + " nodes to " + out + "; the last zxid is " + zxid);
            terminal.out().println("skipped ephemeral nodes: " + tree.ephemeralNodes());
        }
        printSteps(json ? terminal.err() : terminal.out(), snapshot.recordBytesMax, tree.lastZxid() + ZXID_MARGIN);
    }

    private static void printSteps(PrintStream text, long recordBytes, long firstZxid) {
        List<String> steps = new ArrayList<>();
        steps.add(
                "Move version-2 out of dataDir and dataLogDir. If ZooKeeper cannot read the export, it falls back to any old tree there.");
        steps.add("Copy the export's version-2 into dataDir, owned by ZooKeeper's user. Keep myid.");
        steps.add("Move the folder zab out of dataDir, and keep it as a backup. It will lack ZooKeeper's writes.");
        steps.add("In zoo.cfg, remove quotes and trailing comments, or ZooKeeper may start empty in another dataDir."
                + " With server.N, it also needs initLimit and syncLimit.");
        long wholeMib = (recordBytes + HEADER_BYTES) / MIB;
        if (wholeMib > 0) {
            steps.add(
                    "A node has " + recordBytes + " bytes, so add -Djute.maxbuffer=" + (wholeMib + 1) * MIB
                            + " or more to SERVER_JVMFLAGS, and to the Java clients that read it. ZooKeeper ignores that key in zoo.cfg.");
        }
        steps.add(
                "Start ZooKeeper. Before you start the clients, check that srvr shows a Zxid of at least "
                        + Zxids.format(firstZxid)
                        + ". If it is lower, ZooKeeper has not read the export: stop it, check dataDir in its log, and repeat these steps.");
        text.println("ZooKeeper will start at the higher zxid " + Zxids.format(firstZxid)
                + ", because it refuses clients that have seen a later one than its own.");
        text.println(
                "A node may lack the last writes, so use the export with the highest last zxid. On every ZooKeeper server:");
        for (int i = 0; i < steps.size(); i++) {
            text.println((i + 1) + ". " + steps.get(i));
        }
    }
}
