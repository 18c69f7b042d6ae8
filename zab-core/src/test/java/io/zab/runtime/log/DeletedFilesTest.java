package io.zab.runtime.log;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.StorageLowException;
import io.zab.Waits;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.runtime.Journal;
import io.zab.runtime.NodeConfigs;
import io.zab.runtime.NodeStarter;
import io.zab.storage.Disk;
import io.zab.storage.disk.FileDisk;
import io.zab.storage.disk.InMemoryDisk;
import io.zab.transport.InMemoryNetwork;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Another program changes the files of a running node. */
@Timeout(90)
@Tag("integration")
@DisabledOnOs(OS.WINDOWS)
class DeletedFilesTest {
    private static final Duration WAIT = Duration.ofSeconds(20);

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final List<ZabNode> nodes = new ArrayList<>();
    private final AtomicInteger checks = new AtomicInteger();
    private final Map<Path, Path> moved = new HashMap<>();
    private volatile boolean keysChange;

    @TempDir
    private Path root;

    private ZabNode start(Disk... disks) throws Exception {
        for (int id = 1; id <= disks.length; id++) {
            nodes.add(NodeStarter.start(
                    NodeConfigs.of(id, disks.length, network, counted(disks[id - 1]), 1 << 20, 0),
                    UnaryOperator.identity()));
        }
        for (ZabNode node : nodes) {
            node.awaitReady(WAIT);
        }
        assertThat(refusal(nodes.get(0))).isNull();
        return nodes.get(0);
    }

    /** Each check of the directory begins by renewing the lock. */
    private Disk counted(Disk real) {
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (_, method, args) -> {
                    checks.addAndGet(method.getName().equals("renewLock") ? 1 : 0);
                    if (keysChange && method.getName().equals("isReplaced")) {
                        return true;
                    }
                    try {
                        return method.invoke(real, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private void awaitCheck() throws Exception {
        int before = checks.get();
        await("a whole check", () -> checks.get() >= before + 2);
    }

    private Path data(int id) {
        return root.resolve("node-" + id);
    }

    private Disk disk(int id) {
        return new FileDisk(data(id));
    }

    private List<Path> segments(int id) throws IOException {
        try (Stream<Path> files = Files.list(data(id).resolve("log"))) {
            return files.toList();
        }
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        Waits.until(WAIT, () -> what, condition::call);
    }

    private static Throwable refusal(ZabNode node) throws Exception {
        try {
            node.propose(bytes("x")).get(20, TimeUnit.SECONDS);
            return null;
        } catch (ExecutionException e) {
            return e.getCause();
        }
    }

    @AfterEach
    void close() {
        nodes.forEach(ZabNode::close);
    }

    @Test
    void leaderWithDeletedLogRejectsProposalsAndTransfersLeadership() throws Exception {
        start(disk(1), disk(2), disk(3));
        int id = nodes.get(0).status().leader().value();
        ZabNode node = nodes.get(id - 1);
        for (Path segment : segments(id)) {
            Files.delete(segment);
        }

        await(
                "another leader",
                () -> node.status().role() == Role.FOLLOWING && node.status().ready());

        assertThat(refusal(node)).isInstanceOf(StorageLowException.class).hasMessageContaining(".log");
        assertThat(node.status().diskLow()).isTrue();
        assertThat(node.health().safeToRestart().ok()).isFalse();
        assertThat(node.health().safeToRestart().reason()).contains(".log", "backup");
        assertThat(node.health().live().ok()).isTrue();
        assertThat(refusal(nodes.get(id % 3))).isNull();
    }

    @Test
    void nodeWithEmptiedLogServesReadsAndBackups() throws Exception {
        ZabNode node = start(disk(1));
        for (Path segment : segments(1)) {
            Files.write(segment, new byte[0]);
        }

        await("a refusal", () -> refusal(node) instanceof StorageLowException);

        assertThat(node.read(() -> "read").get(20, TimeUnit.SECONDS)).isEqualTo("read");
        node.admin().backup(root.resolve("backup"), WAIT).get(20, TimeUnit.SECONDS);
        assertThat(root.resolve("backup")).isNotEmptyFile();
    }

    @Test
    void nodeWithoutItsDirectoryRejectsProposalsUntilItIsBack() throws Exception {
        ZabNode node = start(disk(1));
        Path elsewhere = Files.move(data(1), root.resolve("moved"));
        await("a refusal", () -> refusal(node) instanceof StorageLowException);
        node.admin().backup(root.resolve("backup"), WAIT).get(20, TimeUnit.SECONDS);

        Files.createSymbolicLink(data(1), elsewhere);

        await("a write", () -> refusal(node) == null);
        assertThat(node.status().diskLow()).isFalse();
    }

    @Test
    void copiesThatReplaceTheFilesRejectNothingUntilTheyLackAWrite() throws Exception {
        ZabNode node = start(disk(1));
        awaitCheck();
        List<Path> files = new ArrayList<>(segments(1));
        files.add(data(1).resolve("meta"));
        for (Path file : files) {
            Files.move(Files.copy(file, root.resolve("copy")), file, StandardCopyOption.ATOMIC_MOVE);
        }
        awaitCheck();
        assertThat(refusal(node)).isNull();

        awaitCheck();

        assertThat(refusal(node)).isInstanceOf(StorageLowException.class).hasMessageContaining(".log");
        assertThat(node.health().safeToRestart().reason())
                .contains("replaced", "write a backup before you stop it")
                .doesNotContain("restart");
        node.admin().backup(root.resolve("backup"), WAIT).get(20, TimeUnit.SECONDS);
    }

    @Test
    void fileSystemThatChangesItsKeysRejectsNothing() throws Exception {
        keysChange = true;
        ZabNode node = start(disk(1));

        for (int round = 0; round < 2; round++) {
            awaitCheck();
            assertThat(refusal(node)).isNull();
        }
    }

    private ZabNode join(int id, UnaryOperator<ZabNodeBuilder> role) {
        ZabNode node = role.apply(ZabNode.builder().id(id))
                .peers("1=a:1,2=b:1,3=c:1")
                .dataDir(data(id))
                .stateMachine(new Journal())
                .transport(network.transport(id))
                .start();
        nodes.add(node);
        return node;
    }

    private ZabNode startVotersAndAnObserver() throws Exception {
        for (int id = 1; id <= 3; id++) {
            join(id, UnaryOperator.identity());
        }
        ZabNode observer = join(4, ZabNodeBuilder::observer);
        for (ZabNode node : nodes) {
            node.awaitReady(WAIT);
        }
        assertThat(refusal(observer)).isNull();
        return observer;
    }

    private void moveLogAway(int id) throws Exception {
        for (Path segment : segments(id)) {
            moved.put(segment, Files.move(segment, root.resolve("segment-" + moved.size())));
        }
        await("the loss at node " + id, () -> node(id).status().diskLow());
    }

    private void putLogsBack() throws IOException {
        for (var segment : moved.entrySet()) {
            Files.move(segment.getValue(), segment.getKey());
        }
    }

    @Test
    void observersCannotWriteWhileAllVotersLackTheirLogs() throws Exception {
        ZabNode observer = startVotersAndAnObserver();
        for (int id = 1; id <= 3; id++) {
            moveLogAway(id);
        }

        await("a refusal", () -> refusal(observer) instanceof StorageLowException);
        assertThat(observer.read(() -> "read").get(20, TimeUnit.SECONDS)).isEqualTo("read");
        nodes.getFirst().admin().backup(root.resolve("backup"), WAIT).get(20, TimeUnit.SECONDS);
        assertThat(refusal(join(5, ZabNodeBuilder::observer)))
                .as("a write that was queued before the observer had a leader")
                .isInstanceOf(StorageLowException.class);

        putLogsBack();
        await("a write", () -> refusal(observer) == null);
    }

    private ZabNode node(int id) {
        return nodes.reversed().stream()
                .filter(node -> node.status().id().value() == id)
                .findFirst()
                .orElseThrow();
    }

    private void moveLeadership(int id) throws Exception {
        await(
                "the leadership at node " + id,
                () -> node(id).moveLeadership(PeerId.of(id))
                        .handle((_, failure) -> failure == null)
                        .get());
    }

    private ZabNode startWithLeader2AndLoseTheLogOfNode1() throws Exception {
        ZabNode observer = startVotersAndAnObserver();
        moveLeadership(2);
        moveLogAway(1);
        for (int id = 2; id <= 3; id++) {
            ZabNode other = node(id);
            await(
                    "the report of node 1",
                    () -> String.valueOf(other.status().peers().getFirst().error())
                            .contains("lost files"));
        }
        return observer;
    }

    @Test
    void voterWithLostFilesCountsForNoOtherNodesRestart() throws Exception {
        startVotersAndAnObserver();
        await("a safe restart", () -> node(3).health().safeToRestart().ok());

        moveLogAway(1);

        for (ZabNode other : List.of(node(2), node(3))) {
            await("the loss", () -> other.health().safeToRestart().reason().contains("peer 1 has lost files"));
            assertThat(other.health().safeToRestart().ok()).isFalse();
        }
        putLogsBack();
        await("a safe restart", () -> node(3).health().safeToRestart().ok());
    }

    @Test
    void writesAreRefusedWhileTheReachableIntactVotersAreNoQuorum() throws Exception {
        ZabNode observer = startVotersAndAnObserver();
        moveLeadership(2);
        moveLogAway(1);
        assertThat(refusal(node(2))).isNull();

        node(3).close();

        for (ZabNode node : List.of(node(2), observer)) {
            await("a refusal", () -> refusal(node) instanceof StorageLowException);
            assertThat(node.read(() -> "read").get(20, TimeUnit.SECONDS)).isEqualTo("read");
        }
        node(2).admin().backup(root.resolve("backup"), WAIT).get(20, TimeUnit.SECONDS);
        join(3, UnaryOperator.identity());
        await("a write", () -> refusal(observer) == null);
    }

    @Test
    void voterWithLostFilesIsNotReadyOnlyWhileTheOthersAreAnIntactQuorum() throws Exception {
        ZabNode observer = startWithLeader2AndLoseTheLogOfNode1();

        await("the loss", () -> node(1).health().ready().reason().contains(".log"));
        assertThat(node(1).health().ready().ok()).isFalse();
        assertThat(node(1).health().live().ok()).isTrue();
        assertThat(node(1).read(() -> "read").get(20, TimeUnit.SECONDS)).isEqualTo("read");
        awaitReadiness(node(2), node(3), observer);

        node(3).close();
        awaitReadiness(node(1), node(2), observer);

        join(3, UnaryOperator.identity());
        await("an intact quorum", () -> node(1).health().ready().reason().contains(".log"));

        moveLogAway(3);
        awaitReadiness(node(1), node(2), node(3), observer);

        putLogsBack();
        await("a write", () -> refusal(node(1)) == null);
        awaitReadiness(node(1));
    }

    private static void awaitReadiness(ZabNode... all) throws Exception {
        await(
                "readiness",
                () -> Stream.of(all).allMatch(node -> node.health().ready().ok()));
    }

    @Test
    void stoppedVoterWithLostFilesFailsNoWrite() throws Exception {
        ZabNode observer = startWithLeader2AndLoseTheLogOfNode1();

        node(1).close();

        assertThat(refusal(node(2))).isNull();
        assertThat(refusal(observer)).isNull();
    }

    @Test
    void voterCatchesUpInOneStartAsItsWarningAdvises() throws Exception {
        startVotersAndAnObserver();
        moveLogAway(1);
        assertThat(node(1).health().safeToRestart().reason())
                .contains("start it with an empty data directory while the other voters are running");

        node(1).close();
        Files.move(data(1), root.resolve("damaged"));
        ZabNode restarted = join(1, UnaryOperator.identity());

        restarted.awaitReady(WAIT);
        await("its vote", () -> restarted.status().voter());
        assertThat(refusal(restarted)).isNull();
    }

    @Test
    void oneOfTwoVotersIsAdvisedToWriteABackup() throws Exception {
        ZabNode node = start(disk(1), disk(2));

        moveLogAway(1);

        assertThat(node.health().safeToRestart().reason()).contains("write a backup before you stop it");
        awaitReadiness(node);
    }

    @Test
    void leaderThatAloneLacksItsLogFailsNoWriteAndNeverKeepsTheLeadership() throws Exception {
        ZabNode observer = startVotersAndAnObserver();
        int id = observer.status().leader().value();
        moveLogAway(id);
        await("another leader", () -> nodes.get(id - 1).status().role() == Role.FOLLOWING);
        await("that leader at the observer", () -> refusal(observer) == null);

        moveLeadership(id);

        assertThat(refusal(observer)).isNull();
        assertThat(refusal(nodes.get(id % 3))).isNull();
        await("an intact leader", () -> node(id).status().role() == Role.FOLLOWING);
    }

    @Test
    void inMemoryStorageRejectsNothing() throws Exception {
        ZabNode node = start(new InMemoryDisk());

        awaitCheck();

        assertThat(refusal(node)).isNull();
    }
}
