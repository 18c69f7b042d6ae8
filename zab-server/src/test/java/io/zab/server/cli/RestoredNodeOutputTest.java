package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(240)
class RestoredNodeOutputTest {
    private static final String NODE = "--id 1 --peers 1=127.0.0.1:7401 --http 8081";

    @Test
    void restoreAndStartMentionNeitherZookeeperNorEpochZero(@TempDir Path directory) throws Exception {
        try (LocalShell shell = new LocalShell(directory)) {
            shell.node(NODE + " --data old");
            shell.json("config put limit 5 --server 8081");
            Object zxid = shell.json("backup --out backup --server 8081").get("zxid");
            shell.stopAll();

            CommandRun restore =
                    shell.run(0, "restore --from backup --data new --name new --id 1 --accept-loss-after " + zxid);
            CommandRun node = shell.start("node " + NODE + " --data new --name new", "serves requests");

            assertThat(restore.out()).contains("zab members --add").doesNotContainIgnoringCase("zookeeper");
            assertThat(node.out()).contains("LOOKING -> LEADING, last ").doesNotContain("epoch 0");
        }
    }
}
