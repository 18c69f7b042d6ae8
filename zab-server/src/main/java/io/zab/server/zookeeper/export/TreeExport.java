package io.zab.server.zookeeper.export;

import io.zab.concurrent.ThreadLimit;
import io.zab.zookeeper.ZkTreeWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes the tree of a stopped ZooKeeper server to a file that zab can import. */
final class TreeExport {
    /** A finding that usually means lost data, but can have a harmless cause. */
    enum Tolerance {
        TRUNCATED_LOG,
        WRONG_DIGEST
    }

    private TreeExport() {}

    /**
     * Exports a server. The file appears only if the export succeeds.
     *
     * @param logDir null if the logs are in {@code dataDir}
     * @param tolerated the findings that cause only a warning
     * @throws IOException with a message for the operator, if the source may lack committed data or is in use
     */
    static ExportReport run(Path dataDir, @Nullable Path logDir, Path out, Set<Tolerance> tolerated)
            throws IOException {
        Path folder = requireNewFile(out);
        SourceFiles source = SourceFiles.list(dataDir, logDir, folder);
        source.requireStopped();
        try {
            return export(source, out, tolerated);
        } catch (IOException e) {
            // A server that was started meanwhile explains any other finding.
            source.requireStopped();
            throw e;
        } catch (OutOfMemoryError e) {
            if (ThreadLimit.isCause(e)) {
                throw new ExportException(ThreadLimit.REACHED, ThreadLimit.ADVICE);
            }
            throw new ExportException(
                    "the tree does not fit the heap of " + (Runtime.getRuntime().maxMemory() >> 20) + " MiB",
                    "Run java with the -Xmx that ZooKeeper had");
        }
    }

    private static Path requireNewFile(Path out) throws ExportException {
        if (Files.exists(out, LinkOption.NOFOLLOW_LINKS)) {
            throw new ExportException(out + " already exists", "Choose another --out, or delete the file");
        }
        Path folder = Objects.requireNonNull(out.toAbsolutePath().getParent());
        if (!Files.isDirectory(folder) || !Files.isWritable(folder)) {
            throw new ExportException(folder + " is not a writable directory", "Choose another --out");
        }
        return folder;
    }

    private static ExportReport export(SourceFiles source, Path out, Set<Tolerance> tolerated) throws IOException {
        List<String> warnings = new ArrayList<>();
        Recovery recovery = Recovery.run(source, tolerated, warnings);
        // Clients may have seen the start of an epoch that has no transaction. zab would refuse them as being ahead.
        long highestSeen = Math.max(recovery.zxid(), Zxids.startOfEpoch(source.currentEpoch()));
        try (ZkTreeWriter writer = ZkTreeWriter.create(out, highestSeen)) {
            TreeWalk walk = new TreeWalk(recovery.tree(), recovery.sessions());
            walk.writeTo(writer);
            warnings.addAll(walk.warnings());
            source.requireStopped();
            writer.commit();
            return new ExportReport(
                    recovery.zxid(), walk.nodes(), walk.ephemeralNodes(), walk.quotas(), List.copyOf(warnings));
        } catch (IllegalArgumentException e) {
            throw new ExportException(
                    "zab cannot hold this tree (" + e.getMessage() + ")", "Fix that in ZooKeeper and export again");
        }
    }
}
