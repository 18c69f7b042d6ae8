package io.zab.examples.compatibility;

import static io.zab.server.ChildJvm.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Upgrades an application that runs a job, a consumer and named workers, and whose log recycles its segments. */
@Tag("long")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Bash")
class EmbeddedUpgradeTest extends ProcessUpgrade {
    private static final String RECYCLED_SEGMENT = "\\p{XDigit}{16}-\\p{XDigit}+-\\p{XDigit}{16}\\.log";

    private final List<String> mails = new ArrayList<>();
    private final Set<String> idsOfKeyedOffer = new HashSet<>();
    private String peers;
    private Path runs;
    private boolean diverging;

    @BeforeEach
    void prepare() throws IOException {
        List<Integer> ports = FreePorts.find(IDS.size());
        peers = IDS.stream().map(id -> id + "=127.0.0.1:" + ports.get(id - 1)).collect(Collectors.joining(","));
        runs = Files.createFile(directory.resolve("runs"));
    }

    @Test
    void upgradeFromTheBaselineKeepsEqualStateAndStartsNoOccurrenceTwice() throws Exception {
        start(BaselineRelease.exampleJar());

        upgrade();

        assertNoOccurrenceStartedTwice(runs);
    }

    @Test
    void suspensionOutlastsAnUpgradeAndEachVersionRepairsTheOther() throws Exception {
        diverging = true;
        start(BaselineRelease.exampleJar());
        roundOnEachNode();
        suspend(3);

        replace(3, CURRENT);
        assertThat(confirms(3, "suspended", "")).isTrue();
        await("the repair from an old node", () -> confirms(3, "repair", "1"));
        awaitLeader();

        restart(2, CURRENT, false);
        suspend(1);
        await("the repair from a new node", () -> confirms(1, "repair", "2"));
        awaitLeader();
        roundOnEachNode();
        assertEqualState();
    }

    private void suspend(int id) throws Exception {
        await("a diverging write", () -> confirms(id, "diverge", ""));
        await("the suspension of node " + id, () -> {
            ask(id, "compare", "");
            return confirms(id, "suspended", "") && Files.exists(dataDir(id).resolve("diverged"));
        });
    }

    static void assertNoOccurrenceStartedTwice(Path runs) throws IOException {
        List<String[]> started =
                Files.readAllLines(runs).stream().map(line -> line.split(" ")).toList();
        assertThat(started).extracting(run -> run[0]).as("occurrences").doesNotHaveDuplicates();
        assertThat(started).extracting(run -> run[1]).as("tokens").doesNotHaveDuplicates();
    }

    @Override
    ChildJvm launch(int id, String classPath) throws IOException {
        // A suspended node does not become ready, and a snapshot from the leader would correct its state.
        List<String> arguments = List.of(
                runs.toString(),
                "diverging=" + diverging,
                "zab.id=" + id,
                "zab.peers=" + peers,
                "zab.data-dir=" + dataDir(id),
                "zab.tls.enabled=false",
                "zab.startup-timeout=" + (diverging ? "0s" : DEADLINE),
                "zab.segment-size=64KB",
                "zab.snapshot-every.transactions=" + (diverging ? 100_000 : 50),
                "zab.snapshot-every.log-size=" + (diverging ? "64MB" : "1MB"));
        return new ChildJvm(classPath, EmbeddedNode.class.getName(), arguments, home(id).resolve("log"), true);
    }

    @Override
    int leaderSeenBy(int id) throws IOException {
        return Integer.parseInt(ask(id, "leader", ""));
    }

    @Override
    boolean tryRound(int id, String name) throws IOException {
        String answer = ask(id, "round", name);
        if (answer.equals(EmbeddedNode.RETRY)) {
            return false;
        }
        mails.addAll(List.of(name, name + "-timed"));
        idsOfKeyedOffer.add(answer);
        return true;
    }

    @Override
    void verifyStep() throws Exception {
        for (int id : IDS) {
            await("a recycled segment on node " + id, () -> {
                if (hasRecycledSegment(id)) {
                    return true;
                }
                roundOnEachNode();
                return false;
            });
        }
        assertThat(idsOfKeyedOffer).hasSize(1);
        for (String mail : mails) {
            await("the delivery of " + mail, () -> confirms(1, "sent", mail));
        }
        await("an owner for each item", () -> confirms(1, "owned", ""));
        await("the job on all nodes", () -> ask(1, "runners", "").equals("" + nodes.size()));
        long before = Files.size(runs);
        await("a further run of the job", () -> Files.size(runs) > before);
    }

    @Override
    void assertEqualState() throws Exception {
        await("the job's pause", () -> confirms(1, "pause", ""));
        EqualState.assertOn(IDS.size(), id -> {
            Path file = Files.createTempDirectory(directory, "backup").resolve("backup");
            return confirms(id, "backup", file.toString()) ? Optional.of(Files.readAllBytes(file)) : Optional.empty();
        });
        await("the end of the job's pause", () -> confirms(1, "resume", ""));
        await("a comparison of all nodes", () -> {
            String answer = ask(1, "compare", "");
            assertThat(answer).doesNotStartWith("differ");
            return answer.equals("unchecked []");
        });
    }

    private boolean hasRecycledSegment(int id) throws IOException {
        try (Stream<Path> files = Files.list(dataDir(id).resolve("log"))) {
            return files.anyMatch(file -> file.getFileName().toString().matches(RECYCLED_SEGMENT));
        }
    }

    private boolean confirms(int id, String command, String argument) throws IOException {
        return Boolean.parseBoolean(ask(id, command, argument));
    }

    private String ask(int id, String command, String argument) throws IOException {
        return ask(nodes.get(id), command, argument);
    }
}
