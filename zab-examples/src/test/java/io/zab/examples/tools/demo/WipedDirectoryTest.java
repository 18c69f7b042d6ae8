package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Deletes the directory of a killed node, using real processes and disks. The node must vote again. */
@Timeout(120)
@Tag("long")
class WipedDirectoryTest {
    @TempDir
    Path directory;

    @Test
    void aNodeWhoseDirectoryWasDeletedWhileItWasDownVotesAgain() throws Exception {
        try (RealNodes nodes = RealNodes.start(directory)) {
            nodes.put(1, "before");
            nodes.node(2).kill();
            nodes.put(1, "meanwhile");
            Folders.delete(nodes.data(2));
            nodes.node(2).start();
            nodes.awaitCounting(2);
            nodes.node(3).kill();
            // The two remaining nodes are a quorum only if the new directory is a voting member.
            nodes.put(1, "with two");
            assertThat(nodes.local(2, "before")).isEqualTo("before");
        }
    }
}
