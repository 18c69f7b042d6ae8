package io.zab.server.zookeeper;

import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.zookeeper.export.SourceFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps a node from serving an empty or outdated tree in the place of ZooKeeper's data. After an import, a file in
 * {@code dataDir} lists the snapshots and logs that were there. ZooKeeper creates another whenever it runs and writes.
 */
final class OldData {
    private static final String MARKER = "zab-imported";

    private final ZooConfig config;
    private final Path marker;
    private final List<Path> files = new ArrayList<>();

    OldData(ZooConfig config) throws IOException {
        this.config = config;
        this.marker = config.dataDir.resolve(MARKER);
        for (Path parent :
                Stream.of(config.dataDir, config.dataLogDir).distinct().toList()) {
            files.addAll(zookeeperFiles(parent));
        }
    }

    private static List<Path> zookeeperFiles(Path dataDir) throws IOException {
        return list(dataDir.resolve("version-2")).stream()
                .filter(file -> name(file).matches("(snapshot|log)\\.\\p{XDigit}+(\\.\\w+)?"))
                .toList();
    }

    /** Returns whether zab or ZooKeeper has stored data in {@code dataDir}. */
    static boolean holdsData(Path dataDir) throws IOException {
        return hasState(dataDir.resolve("zab"))
                || Files.isRegularFile(dataDir.resolve("identity"))
                || !zookeeperFiles(dataDir).isEmpty();
    }

    private static List<Path> list(Path directory) throws IOException {
        if (Files.notExists(directory) || Files.isRegularFile(directory.resolveSibling(""))) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        }
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    /**
     * Throws if the start would hide ZooKeeper's data.
     *
     * @return whether the node must not create a cluster if it is empty, because that tree would lack the import
     */
    boolean check(boolean importing) throws IOException {
        boolean hasState = hasState(config.nodeDir());
        if (!hasState && Files.isRegularFile(config.dataDir.resolve("identity"))) {
            throw refused(config.dataDir + " holds a zab node's files one folder too high, so this server would start"
                    + " empty. Move identity, meta, log and snapshots into " + config.nodeDir()
                    + ", or restore again into that folder");
        }
        if (files.isEmpty() || importing && !(hasState && Files.exists(marker))) {
            return false;
        }
        if (!Files.exists(marker) || !hasState && config.ensemble.voters().size() == 1 && !config.ensemble.observer()) {
            throw refused(files.getFirst().getParent()
                    + " holds ZooKeeper's data, which has not been imported according to " + marker
                    + ". If zab served the clients last, as before a restore, do not import it: move version-2 away."
                    + " If ZooKeeper did, as in a migration or after export-back, version-2 has the newest writes. Then stop ZooKeeper,"
                    + (hasState ? " move " + config.nodeDir() + " away on every node," : "") + " run"
                    + " zookeeper export --from " + config.dataDir
                    + (config.dataLogDir.equals(config.dataDir) ? "" : " --log-dir " + config.dataLogDir)
                    + " --out tree.bin on its most recent server, and start every node with --import tree.bin."
                    + " To start without that data, move version-2 away");
        }
        List<String> imported = Files.readAllLines(marker);
        for (Path file : files) {
            if (!imported.contains(name(file))) {
                throw refused("ZooKeeper has written " + file + " since the import. To keep zab's tree, move version-2"
                        + " away. To keep ZooKeeper's, move " + config.nodeDir()
                        + " away on every node, then export and import again");
            }
        }
        // Files in the folder prove nothing, because a node that waits for its cluster creates some too.
        return !importing;
    }

    /** Throws if this server's own log goes beyond the export, which is then old or from a server that lagged. */
    void checkExport(long lastZxid) throws IOException {
        for (Path folder : files.stream()
                .filter(file -> name(file).startsWith("log."))
                .map(Path::getParent)
                .distinct()
                .toList()) {
            long logged = SourceFiles.lastLoggedZxid(folder);
            if (logged > lastZxid) {
                throw refused(String.format(
                        "The file to import ends at zxid 0x%x, but %s has writes up to 0x%x. Export this server, and give every"
                                + " node the file with the highest last zxid. To drop those writes, move version-2 away",
                        lastZxid, folder, logged));
            }
        }
    }

    private static CommandFailed refused(String message) {
        return new CommandFailed(ExitStatus.DATA_UNUSABLE, message);
    }

    /** Forgets an earlier import if the node has lost its result, so that an interrupted new one does not count. */
    void beginImport() throws IOException {
        if (!hasState(config.nodeDir())) {
            Files.deleteIfExists(marker);
        }
    }

    private static boolean hasState(Path nodeDir) throws IOException {
        return list(nodeDir).stream().anyMatch(file -> !name(file).matches("LOCK|lost\\+found"));
    }

    /** Records that the import has finished. */
    void markImported() throws IOException {
        if (files.isEmpty()) {
            return;
        }
        Path draft = marker.resolveSibling(MARKER + ".tmp");
        Files.write(draft, files.stream().map(OldData::name).toList());
        try (FileChannel written = FileChannel.open(draft, StandardOpenOption.WRITE)) {
            written.force(true);
        }
        Files.move(draft, marker, StandardCopyOption.ATOMIC_MOVE);
    }
}
