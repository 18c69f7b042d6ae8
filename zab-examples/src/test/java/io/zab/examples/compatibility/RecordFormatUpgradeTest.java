package io.zab.examples.compatibility;

import static io.zab.examples.compatibility.ProcessUpgrade.CURRENT;
import static io.zab.server.ChildJvm.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks rule C17 against the last release. The nodes have no recipes, whose own version would stop an older node first.
 */
@Tag("long")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Bash")
class RecordFormatUpgradeTest {
    private static final int VOTER = 1;
    private static final int OBSERVER = 9;

    private final Map<Integer, ChildJvm> nodes = new TreeMap<>();
    private final String peers = "1=127.0.0.1:" + FreePorts.find(1).getFirst();

    @TempDir
    private Path directory;

    RecordFormatUpgradeTest() throws IOException {}

    @AfterEach
    void killNodes() throws InterruptedException {
        for (ChildJvm node : nodes.values()) {
            node.kill();
            node.awaitExit();
        }
    }

    @Test
    void olderNodeBlocksTheStepAndIsRefusedAfterIt() throws Exception {
        String release = ProcessUpgrade.withTestClasses(BaselineRelease.exampleJar());
        Files.createFile(directory.resolve(RecordNode.UPDATES));
        start(VOTER, release);
        start(OBSERVER, release);
        use(VOTER, OBSERVER);

        start(VOTER, CURRENT);
        use(VOTER, OBSERVER);
        awaitAnswer(VOTER, "pending", "the records' command format is held back");
        awaitAnswer(VOTER, "try-finish", "observers [9] have not announced it");
        use(VOTER, OBSERVER);
        awaitAnswer(VOTER, "snapshot", "true");
        start(VOTER, release);
        use(VOTER, OBSERVER);

        nodes.remove(OBSERVER).stop();
        start(VOTER, CURRENT);
        use(VOTER);
        awaitAnswer(VOTER, "pending", "is held back");
        awaitAnswer(VOTER, "try-finish", "true");
        use(VOTER);

        // It skips the step like an unknown mount, and must then misread no command.
        start(OBSERVER, release);
        awaitAnswer(OBSERVER, "failure", "is no command of a replicated record");
        start(OBSERVER, CURRENT);
        use(VOTER, OBSERVER);

        start(VOTER, release);
        awaitAnswer(VOTER, "failure", "needs zab 0.19.0 or later");
        start(VOTER, CURRENT);
        use(VOTER, OBSERVER);
    }

    private void start(int id, String classPath) throws Exception {
        if (nodes.containsKey(id)) {
            nodes.remove(id).stop();
        }
        List<String> arguments = List.of("" + id, peers, directory.toString());
        nodes.put(
                id,
                new ChildJvm(
                        classPath, BuilderRecordNode.class.getName(), arguments, directory.resolve(id + ".log"), true));
    }

    /** Makes enough updates through each node to delete a range. */
    private void use(int... ids) throws IOException {
        for (int id : ids) {
            for (int i = 0; i < Ledger.WINDOW_MAX; i++) {
                awaitAnswer(id, "update", "true");
            }
        }
        for (int id : ids) {
            awaitAnswer(id, "audit", "complete");
        }
    }

    private void awaitAnswer(int id, String command, String text) throws IOException {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        ChildJvm node = nodes.get(id);
        for (String answer; !(answer = ProcessUpgrade.ask(node, command, "")).contains(text); ) {
            assertThat(deadline - System.nanoTime())
                    .as("node %d answers %s with %s%n%s", id, command, answer, node.logTail())
                    .isPositive();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }
}
