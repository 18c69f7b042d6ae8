package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.http.RawClient;
import io.zab.server.client.NodeClient;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(240)
class TransferCommandTest {
    private static final String BOTH = " --server 8081,8082";

    @Test
    void findsTheLeaderOrNamesIt(@TempDir Path directory) throws Exception {
        try (LocalShell shell = new LocalShell(directory)) {
            for (int id = 1; id <= 2; id++) {
                shell.node("--id %d --peers 1=127.0.0.1:7401,2=127.0.0.1:7402 --data %d --http 808%d"
                        .formatted(id, id, id));
            }

            // A stall of the machine may cause an election at any step, so each step is repeated until it holds.
            await(shell, "transfer --to 1" + BOTH, 0, "node 1");
            await(shell, "transfer --to 2" + BOTH, 0, "node 2");
            await(shell, "transfer" + BOTH, 0, "transferred the leadership to node 1");
            RawClient.await(
                    "a follower names the leader",
                    () -> ends(shell, "transfer --to 1" + BOTH, 0, "node 1")
                            && ends(shell, "transfer --server 8082", 1, "the leader is node 1"));
            await(shell, "transfer --to 7" + BOTH, 1, "to peer 7 failed");
            assertThat(shell.run(2, "transfer --to 1,2" + BOTH).err()).contains("one node id");
            URI server = URI.create("http://127.0.0.1:" + shell.port(8081));
            assertThat(new NodeClient()
                            .send(server, "POST", "/leader?id=2", new byte[0], Duration.ofSeconds(60))
                            .status())
                    .isEqualTo(400);
            try (RawClient client = new RawClient(shell.port(8081))) {
                assertThat(client.ask("POST /leader", "Via: 1.1 proxy").status())
                        .isEqualTo(403);
                assertThat(client.ask("GET /leader").status()).isEqualTo(405);
            }
        }
    }

    private static void await(LocalShell shell, String command, int status, String text) {
        RawClient.await(command + " prints " + text, () -> ends(shell, command, status, text));
    }

    private static boolean ends(LocalShell shell, String command, int status, String text) {
        CommandRun run = shell.runOnce(command);
        try {
            return run.status() == status && (run.out() + run.err()).contains(text);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
