package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Storage;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.concurrent.LogQueue;
import io.zab.runtime.support.NodeLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests the log lines that operators read. */
@Timeout(60)
@Tag("integration")
class NodeLogTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.zab.ZabNode");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getLevel() + " " + event.getFormattedMessage());
        }
    };

    @BeforeEach
    void listen() {
        appender.setContext(logger.getLoggerContext());
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.INFO);
        logger.setAdditive(false);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(appender);
        logger.setLevel(null);
        logger.setAdditive(true);
    }

    private List<String> logged() {
        LogQueue.SHARED.flush(Duration.ofMinutes(1));
        return lines;
    }

    @Test
    void voterChangeWarnsOfAnEvenCountAndOfAnOutdatedList() {
        try (RuntimeCluster cluster = new RuntimeCluster("growing", 2)) {
            cluster.start(1, builder -> builder.dynamicMembership().peers("1=a:7400"));
            cluster.leader();
            cluster.start(2, ZabNodeBuilder::dynamicMembership);
            cluster.awaitAllReady();
            assertThat(logged()).noneMatch(line -> line.contains("peers(...) lists") || line.contains("learner"));

            cluster.node(1)
                    .admin()
                    .change(VoterChange.create().add(2).settingsUpdated(), Duration.ofSeconds(30))
                    .join();

            cluster.await(
                    "the warning",
                    () -> lines.contains("WARN [growing/1] peers(...) lists [1], but the voters are"
                            + " [1, 2]. Before the next start, set it to 1=a:7400,2=<host>:<port>"));
            assertThat(logged()).anyMatch(line -> line.startsWith("WARN [growing/1] the cluster has 2 voters"));
        }
    }

    @Test
    void voterIsToldToDropOnlyTheListedPeersThatWereRemoved() {
        try (RuntimeCluster cluster = new RuntimeCluster("growing", 2)) {
            cluster.start(1, builder -> builder.dynamicMembership().peers("1=a:7400"));
            cluster.leader();
            cluster.close(1);
            cluster.start(1, ZabNodeBuilder::dynamicMembership);

            cluster.await("the advice", () -> lines.stream().anyMatch(line -> line.contains("peers(...) lists")));
            assertThat(logged())
                    .filteredOn(line -> line.contains("peers(...) lists"))
                    .containsExactly(
                            "WARN [growing/1] peers(...) lists [1, 2], but the voters are [1]. If [2] are meant"
                                    + " to vote, add them with a voter change. Otherwise remove them from the list");

            cluster.start(2, ZabNodeBuilder::dynamicMembership);
            for (VoterChange change :
                    List.of(VoterChange.create().add(2), VoterChange.create().remove(2))) {
                cluster.node(cluster.leader())
                        .admin()
                        .change(change, Duration.ofSeconds(30))
                        .join();
            }
            cluster.await(
                    "the advice after the removal",
                    () -> lines.contains("WARN [growing/1] peers(...) lists [1, 2], but the voters are [1]. Before the"
                            + " next start, set it to 1=memory-1:1"));
        }
    }

    @Test
    void voterThatRestartsWithItsOldListAfterAReplacementIsToldToListTheVoters() {
        try (RuntimeCluster cluster = new RuntimeCluster("replaced", 4)) {
            String old = "1=a:1,2=b:1,3=c:1";
            List.of(1, 2, 3).forEach(id -> cluster.start(id, builder -> builder.peers(old)));
            cluster.start(4);
            cluster.awaitAllReady();
            cluster.node(1)
                    .admin()
                    .change(VoterChange.create().add(4).remove(3), Duration.ofSeconds(30))
                    .join();
            cluster.close(3);
            cluster.close(1);
            lines.clear();

            cluster.start(1, builder -> builder.peers(old).followPeers());

            String warning = "WARN [replaced/1] peers(...) lists [1, 2, 3], but the voters are [1, 2, 4]";
            cluster.await("the advice", () -> lines.stream().anyMatch(line -> line.startsWith(warning)));
            assertThat(logged())
                    .filteredOn(line -> line.startsWith(warning))
                    .allMatch(line -> line.contains("set it to 1=a:1,2=b:1,4="));
        }
    }

    @Test
    void voterThatFollowsItsEditedListAdvisesNoVoterChange() {
        try (RuntimeCluster cluster = new RuntimeCluster("following", 3)) {
            cluster.start(1, builder -> builder.followPeers().peers("1=a:7400"));
            cluster.leader();
            cluster.close(1);
            cluster.start(1, ZabNodeBuilder::followPeers);
            cluster.await(
                    "the wait", () -> lines.stream().anyMatch(line -> line.contains("do not run with that list")));
            cluster.start(2, ZabNodeBuilder::followPeers);
            cluster.start(3, ZabNodeBuilder::followPeers);

            cluster.await("the change", () -> lines.contains("INFO [following/1] voters=[1, 2, 3]"));
            assertThat(logged()).noneMatch(line -> line.contains("with a voter change"));
        }
    }

    @Test
    void unreadyNodeLogsItsReasonAgainOnlyAfterItChanged() {
        try (RuntimeCluster cluster = new RuntimeCluster("waiting", 3)) {
            cluster.start(2);
            String prefix = "INFO [waiting/2] not ready: ";
            cluster.await(
                    "the first reason",
                    () -> lines.stream()
                            .anyMatch(line -> line.startsWith(prefix + "1 of 3 peers known, need 3")
                                    && line.contains("waiting for peers [1, 3]; peer 1 ")));

            cluster.start(1);
            // The other node's first line comes a second after its start.
            cluster.await(
                    "both reasons",
                    () -> Stream.of(prefix, "INFO [waiting/1] not ready: ")
                            .allMatch(start ->
                                    lines.stream().anyMatch(line -> line.startsWith(start + "2 of 3 peers known"))));

            assertThat(logged()).filteredOn(line -> line.startsWith(prefix)).doesNotHaveDuplicates();
        }
    }

    @Test
    void eachRoleChangeLogsOneLineWithFixedKeys() throws Exception {
        try (RuntimeCluster cluster = RuntimeCluster.ready("roles")) {
            int leader = cluster.leader();
            cluster.node(leader).propose(bytes("x")).get(20, TimeUnit.SECONDS);

            assertThat(logged())
                    .filteredOn(line -> line.startsWith("INFO [roles/" + leader + "] role="))
                    .hasSize(cluster.node(leader).status().roleChanges().size())
                    .last()
                    .asString()
                    .matches("INFO \\[roles/\\d] role=LEADING from=LOOKING cause=ELECTED epoch=\\d+ leader=" + leader
                            + " lastLogged=0:0 committed=0:0 elapsedMs=\\d+.*");
        }
    }

    @Test
    void readyLineIncludesEpochAndDowntime() {
        try (RuntimeCluster cluster = RuntimeCluster.ready("serves")) {
            int leader = cluster.leader();
            long epoch = cluster.node(leader).status().epoch();

            for (int id : cluster.ids()) {
                assertThat(logged())
                        .filteredOn(line -> line.startsWith("INFO [serves/" + id + "] ready="))
                        .last()
                        .asString()
                        .matches("INFO \\[serves/\\d] ready=true role=" + (id == leader ? "LEADING" : "FOLLOWING")
                                + " epoch=" + epoch + " leader=" + leader
                                + " lastLogged=\\d+:\\d+ committed=\\d+:\\d+ downMs=\\d+");
            }
        }
    }

    @Test
    void repeatedWarningsAreRateLimited() {
        NodeLog log = new NodeLog("limited", PeerId.of(1));

        for (int i = 0; i < 100; i++) {
            log.warnRateLimited("kind a", "trouble a");
            log.warnRateLimited("kind b", "trouble b");
        }

        assertThat(logged()).containsExactly("WARN [limited/1] trouble a", "WARN [limited/1] trouble b");
    }

    @Test
    void secondProcessWithSameIdIsRejectedWithReason() throws Exception {
        try (RuntimeCluster cluster = RuntimeCluster.ready("second");
                ZabNode second = ZabNode.builder()
                        .cluster("second")
                        .id(1)
                        .peers("1=memory-1:1,2=memory-2:1,3=memory-3:1")
                        .storage(Storage.inMemory())
                        .transport(cluster.network.transport(1))
                        .stateMachine(new Journal())
                        .start()) {
            cluster.await(
                    "the reason is reported",
                    () -> String.valueOf(second.status().notReadyReason()).contains("a second process with the id 1"));

            assertThat(second.status().ready()).isFalse();
            cluster.node(1).propose(bytes("x")).get(20, TimeUnit.SECONDS);
        }
    }

    /** The rejected node logs this too, but operators look at the leader first. */
    @Test
    void leaderLogsRejectionOfRolledBackFollower(@TempDir Path root) throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("put-back", 3)) {
            cluster.ids().forEach(id -> start(cluster, id, root));
            cluster.awaitAllReady();
            int follower = cluster.follower();
            Path directory = root.resolve("node-" + follower);
            cluster.close(follower);
            copy(directory, root.resolve("copy"));
            start(cluster, follower, root);
            cluster.awaitAllReady();
            int leader = cluster.leader();
            cluster.node(leader).propose(bytes("acknowledged")).get(20, TimeUnit.SECONDS);
            // A rollback is only detected if it loses something that the leader saw acknowledged.
            Zxid last = cluster.node(leader).status().lastZxid();
            cluster.await("the leader has received the acknowledgement", () -> {
                Zxid acknowledged = seenBy(cluster, leader, follower).acknowledged();
                return acknowledged != null && !acknowledged.isBefore(last);
            });
            cluster.close(follower);
            Files.move(directory, root.resolve("gone"));
            Files.move(root.resolve("copy"), directory);

            start(cluster, follower, root);

            cluster.await("it stops", () -> cluster.node(follower).status().failure() != null);
            assertThat(logged())
                    .filteredOn(line ->
                            line.startsWith("WARN [put-back/" + leader + "] peer " + follower + " is rejected: "))
                    .singleElement()
                    .asString()
                    .contains("It was restored from a copy", "Restart it", "delete it instead");
            NodeStatus.Peer refused = seenBy(cluster, leader, follower);
            assertThat(refused.voter()).isFalse();
            assertThat(refused.error()).startsWith("rejected: ").contains("It was restored from a copy");

            cluster.close(follower);
            start(cluster, follower, root);

            cluster.await("it is accepted as a voting member", () -> {
                NodeStatus.Peer taken = seenBy(cluster, leader, follower);
                return taken.voter() && taken.acknowledged() != null && taken.error() == null;
            });
        }
    }

    private static NodeStatus.Peer seenBy(RuntimeCluster cluster, int leader, int follower) {
        return cluster.node(leader).status().peers().stream()
                .filter(peer -> peer.id().equals(PeerId.of(follower)))
                .findFirst()
                .orElseThrow();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }

    private static void start(RuntimeCluster cluster, int id, Path root) {
        cluster.start(id, builder -> builder.storage(Storage.directory(root.resolve("node-" + id))));
    }

    @Test
    void peerOfAnotherClusterIsRejectedNamingBothClusters() {
        try (RuntimeCluster cluster = new RuntimeCluster("here", 3)) {
            ZabNode here = cluster.start(1);
            cluster.start(2, builder -> builder.cluster("there"));

            // Either node may be the one that rejects.
            cluster.await("the reason is reported", () -> {
                String missing = String.valueOf(here.status().notReadyReason());
                return missing.contains("belongs to cluster")
                        && missing.contains("\"here\"")
                        && missing.contains("\"there\"");
            });
        }
    }
}
