package io.zab.zookeeper.internal.migration;

import io.zab.zookeeper.ZkTreeWriter;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes files to import. */
final class TreeFiles {
    /** Far above the zxids of a new zab cluster. */
    static final long SOURCE_ZXID = 0x7654_0000_0099L;

    static final List<ZkTreeWriter.Permission> OPEN = List.of(new ZkTreeWriter.Permission(31, "world", "anyone"));

    private TreeFiles() {}

    static ZkTreeWriter.Node node(String path, byte @Nullable [] data) {
        return new ZkTreeWriter.Node(path, data, OPEN, false, 0, 1, 2, 3, 4, 5, 6, 7, 8);
    }

    /** Returns a file of format 1. It must never be regenerated. */
    static Path stored() throws URISyntaxException {
        return Path.of(TreeFiles.class.getResource("/tree-format-1.bin").toURI());
    }

    static Path write(Path file, List<ZkTreeWriter.Node> nodes) throws IOException {
        try (ZkTreeWriter writer = ZkTreeWriter.create(file, SOURCE_ZXID)) {
            for (ZkTreeWriter.Node node : nodes) {
                writer.add(node);
            }
            writer.commit();
        }
        return file;
    }
}
