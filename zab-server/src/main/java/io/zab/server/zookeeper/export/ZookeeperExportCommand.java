package io.zab.server.zookeeper.export;

import io.zab.http.internal.json.Json;
import io.zab.server.program.Command;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code zookeeper export} command. */
@CommandLine.Command(
        name = "export",
        description = "Write the tree of a stopped ZooKeeper server to a file for 'zookeeper serve --import',"
                + " without changing the source. Of an ensemble, use the server with the highest last zxid.")
public final class ZookeeperExportCommand extends Command {
    @CommandLine.Option(
            names = "--from",
            required = true,
            paramLabel = "DIR",
            description = "ZooKeeper's dataDir, or its version-2 folder.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path from;

    @CommandLine.Option(names = "--log-dir", paramLabel = "DIR", description = "Its dataLogDir, if it has one.")
    private @Nullable Path logDir;

    @CommandLine.Option(
            names = "--out",
            required = true,
            paramLabel = "FILE",
            description = "The file to create. It must not exist.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path out;

    @CommandLine.Option(
            names = "--accept-truncated-log",
            description = "Accept a log file that ends within a record. Later writes may be lost.")
    private boolean acceptTruncatedLog;

    @CommandLine.Option(
            names = "--ignore-digest",
            description = "Accept a tree that does not match the digest that ZooKeeper recorded. Writes may be lost.")
    private boolean ignoreDigest;

    public ZookeeperExportCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws IOException {
        Set<TreeExport.Tolerance> tolerated = EnumSet.noneOf(TreeExport.Tolerance.class);
        if (acceptTruncatedLog) {
            tolerated.add(TreeExport.Tolerance.TRUNCATED_LOG);
        }
        if (ignoreDigest) {
            tolerated.add(TreeExport.Tolerance.WRONG_DIGEST);
        }
        print(TreeExport.run(
                nonEmpty("--from", from),
                logDir == null ? null : nonEmpty("--log-dir", logDir),
                nonEmpty("--out", out),
                tolerated));
        return ExitStatus.DONE;
    }

    private void print(ExportReport report) {
        String zxid = "0x" + Long.toHexString(report.zxid());
        report.warnings().forEach(warning -> terminal.err().println("Warning: " + Terminal.escape(warning)));
        if (json) {
            terminal.out()
                    .println(Json.write(Json.object(
                            "file", out.toString(),
                            "zxid", zxid,
                            "nodes", report.nodes(),
                            "skippedEphemeralNodes", report.skippedEphemeralNodes(),
                            "skippedQuotas", report.skippedQuotas(),
                            "warnings", report.warnings())));
        } else {
            terminal.out().println("exported " + report.nodes() + " nodes to " + out + "; the last zxid is " + zxid);
            terminal.out().println("skipped ephemeral nodes: " + report.skippedEphemeralNodes());
            terminal.out().println("skipped quotas: " + report.skippedQuotas());
        }
        (json ? terminal.err() : terminal.out())
                .println("A server of an ensemble may lack the last writes. Export each one, and import the file with"
                        + " the highest last zxid on all nodes.");
    }
}
