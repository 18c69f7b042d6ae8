package io.zab.examples.compatibility;

import static io.zab.server.ChildJvm.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.ChildJvm;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Upgrades a cluster that the last release has restored from a backup of 0.2.0, and holds at version 1 of the recipes. */
@Tag("long")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Bash")
class HeldClusterUpgradeTest extends ProcessUpgrade {
    private static final int SPARE = 4;
    private static final int OBSERVER = 9;

    private List<Integer> ports;

    @BeforeEach
    void restoreAndGrowToThreeVoters() throws Exception {
        ports = FreePorts.find(SPARE);
        release = withTestClasses(BaselineRelease.exampleJar());
        restoreTheFirstNode();
        for (int id : IDS) {
            nodes.put(id, launch(id, release));
            if (id > 1) {
                await("voter " + id, () -> confirms(1, "add", id));
            }
        }
        awaitLeader();
        verifyStep();
    }

    private void restoreTheFirstNode() throws Exception {
        Path backup = directory.resolve("cluster.backup");
        try (FileSystem zip = FileSystems.newFileSystem(Path.of("../compatibility/recipes/0.2.0/backup.zip"))) {
            Files.copy(zip.getPath("cluster.backup"), backup);
        }
        List<String> arguments = List.of(
                "restore",
                "--from=" + backup,
                "--data=" + dataDir(1),
                "--name=held",
                "--id=1",
                "--accept-loss-after=" + Backups.verify(backup));
        ChildJvm restore = new ChildJvm(release, "io.zab.server.Main", arguments, directory.resolve("log"), false);
        restore.awaitExit();
        assertThat(restore.process().exitValue()).as(restore::logTail).isZero();
    }

    @Test
    void locksKeysAndVoterChangesWorkAtEachStepAndTheUpgradeCanBeFinished() throws Exception {
        nodes.put(OBSERVER, launch(OBSERVER, release));
        await("the observer's lock", () -> confirms(OBSERVER, "lock", "kept"));

        for (int id : IDS) {
            restart(id, CURRENT, true);
            if (id == 2) {
                changeVotersThroughTheOldFollower(3);
            }
            roundOnEachNode();
            verifyStep();
            assertThat(confirms(id, "lock", "kept")).isFalse();
            assertEqualState();
        }

        // An observer of the last release would keep the newest version inactive.
        replace(OBSERVER, CURRENT);
        verifyStep();
        finishThrough(1);
    }

    private void changeVotersThroughTheOldFollower(int old) throws Exception {
        await("another leader than node " + old, () -> {
            if (awaitLeader() != old) {
                return true;
            }
            restart(old, release, false);
            return false;
        });
        nodes.put(SPARE, launch(SPARE, CURRENT));
        await("a fourth voter", () -> confirms(old, "add", SPARE));
        await("its vote", () -> leaderSeenBy(SPARE) != 0);
        roundOnEachNode();
        ChildJvm spare = nodes.remove(SPARE);
        try {
            await("its removal", () -> confirms(old, "remove", SPARE));
        } finally {
            spare.kill();
            spare.awaitExit();
        }
    }

    @Test
    void statelessObserversOfBothVersionsWorkDuringAnUpgrade() throws Exception {
        nodes.put(OBSERVER, launch(OBSERVER, CURRENT));
        roundOnEachNode();

        replace(OBSERVER, release);
        for (int id : IDS) {
            roundOnEachNode();
            restart(id, CURRENT, false);
        }
        roundOnEachNode();

        // The upgrade is held, so a voter can go back.
        restart(1, release, true);
        roundOnEachNode();
        restart(1, CURRENT, false);

        replace(OBSERVER, CURRENT);
        verifyStep();
        finishThrough(OBSERVER);
    }

    private void finishThrough(int id) throws Exception {
        await("the end of the upgrade", () -> confirms(id, "finish", ""));
        await("a call of a later version", () -> confirms(id, "keyed-offer", "finished"));
        roundOnEachNode();
        assertEqualState();
    }

    @Override
    ChildJvm launch(int id, String classPath) throws IOException {
        String peers = IntStream.rangeClosed(1, id == SPARE ? SPARE : IDS.size())
                .mapToObj(each -> each + "=127.0.0.1:" + ports.get(each - 1))
                .collect(Collectors.joining(","));
        List<String> arguments = List.of(
                "zab.cluster=held",
                "zab.id=" + id,
                "zab.peers=" + peers,
                id == OBSERVER ? "zab.observer=true" : "zab.data-dir=" + dataDir(id),
                "zab.join-only=true",
                "zab.hold-upgrades=true",
                "zab.tls.enabled=false",
                "zab.recipes.lease=" + DEADLINE,
                "zab.startup-timeout=0s");
        return new ChildJvm(classPath, HeldNode.class.getName(), arguments, home(id).resolve("log"), true);
    }

    @Override
    int leaderSeenBy(int id) throws IOException {
        return Integer.parseInt(ask(nodes.get(id), "leader", ""));
    }

    @Override
    boolean tryRound(int id, String name) throws IOException {
        return confirms(id, "round", name);
    }

    /** Checks that the cluster is still at version 1, which has no offers with a key. */
    @Override
    void verifyStep() throws Exception {
        await("the held upgrade", () -> confirms(1, "held", ""));
        assertThat(confirms(1, "keyed-offer", "held")).isFalse();
    }

    @Override
    void assertEqualState() throws Exception {
        EqualState.assertOn(IDS.size(), id -> {
            Path file = Files.createTempDirectory(directory, "backup").resolve("backup");
            return confirms(id, "backup", file) ? Optional.of(Files.readAllBytes(file)) : Optional.empty();
        });
    }

    private boolean confirms(int id, String command, Object argument) throws IOException {
        return Boolean.parseBoolean(ask(nodes.get(id), command, argument.toString()));
    }
}
