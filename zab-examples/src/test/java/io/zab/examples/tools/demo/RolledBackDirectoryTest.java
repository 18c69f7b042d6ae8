package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores a data directory from an old copy, using real processes and disks. The node must detect the rollback and
 * exit, then recover and vote again after its next start.
 */
@Timeout(180)
@Tag("long")
class RolledBackDirectoryTest {
    @TempDir
    Path directory;

    @Test
    void rolledBackNodeExitsAndVotesAgainAfterRestart() throws Exception {
        try (RealNodes nodes = RealNodes.start(directory)) {
            nodes.put(1, "before");
            int leader = nodes.leader();
            int victim = leader % 3 + 1;
            int other = 6 - leader - victim;

            nodes.node(victim).kill();
            Path copy = directory.resolve("copy");
            Folders.copy(nodes.data(victim), copy);
            nodes.node(victim).start();
            nodes.awaitCounting(victim);

            // With the third node down, the next write cannot commit without the victim's acknowledgement.
            nodes.node(other).kill();
            nodes.put(leader, "acknowledged");
            nodes.node(other).start();
            nodes.awaitCounting(other);

            nodes.node(victim).kill();
            Folders.delete(nodes.data(victim));
            Folders.copy(copy, nodes.data(victim));
            nodes.node(victim).start();
            assertThat(nodes.node(victim).awaitEnd(RealNodes.PATIENCE.toMillis()))
                    .as("exit status; end of its log: %s", nodes.node(victim).lastWords())
                    .isEqualTo(4);
            assertThat(Files.readString(nodes.log(victim)))
                    .contains("reason=ROLLED_BACK", "its data directory was rolled back", "and now shows")
                    .contains(
                            "The next start moves the files to the folder quarantine",
                            "unless the log says that the rollback marker could not be written")
                    .doesNotContain("Delete the directory or move it away");

            nodes.node(victim).start();
            assertThat(nodes.awaitCounting(victim).get("quarantine")).isEqualTo("quarantine/1");
            assertThat(nodes.data(victim).resolve("quarantine/1/condemned")).exists();
            assertThat(nodes.data(victim).resolve("condemned")).doesNotExist();

            // The two remaining nodes are a quorum only if the new directory is a voting member.
            nodes.node(other).kill();
            nodes.put(victim, "with two");
            assertThat(nodes.local(victim, "acknowledged")).isEqualTo("acknowledged");
        }
    }
}
