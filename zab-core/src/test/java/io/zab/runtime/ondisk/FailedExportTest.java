package io.zab.runtime.ondisk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.ClusterAdmin;
import io.zab.NodeHealth;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Snapshot;
import io.zab.Timeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A database that cannot be copied costs neither the quorum nor a healthy node's catch-up (rule D9). */
@Tag("integration")
@Timeout(120)
class FailedExportTest {
    @TempDir
    Path root;

    private TallyCluster cluster;
    private final Set<Integer> throwing = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Snapshot> nextViews = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @BeforeEach
    void startAll() {
        cluster = new TallyCluster(root, 3);
        List.of(1, 2, 3).forEach(this::start);
        cluster.purgeLog();
    }

    private void start(int id) {
        Tally tally = new Tally() {
            @Override
            public Snapshot snapshot() {
                if (throwing.contains(id)) {
                    throw new IllegalStateException("no such column");
                }
                return nextViews.containsKey(id) ? nextViews.remove(id) : super.snapshot();
            }
        };
        cluster.start(id, tally, builder -> builder.timeouts(Timeouts.fast()));
    }

    @AfterEach
    void close() {
        released.complete(null);
        cluster.close();
    }

    private int replaceFollower(int leader) throws IOException {
        int id = leader % 3 + 1;
        cluster.stop(id);
        FolderTree.delete(cluster.directory(id));
        start(id);
        return id;
    }

    private void awaitHealth(int id, boolean ready, String text) {
        cluster.await("node " + id + " reports " + text, () -> {
            NodeHealth.Check check = cluster.nodes.get(id).health().ready();
            return check.ok() == ready && check.reason().contains(text);
        });
    }

    @Test
    void leaderWhoseSnapshotThrowsHandsOverAndKeepsServing() throws IOException {
        int leader = cluster.leader();
        throwing.add(leader);

        cluster.assertComplete(replaceFollower(leader));
        cluster.assertComplete(leader);
    }

    @Test
    void leaderWhoseSyncHangsHandsOverAndStaysReady() throws IOException {
        int leader = cluster.leader();
        AtomicBoolean hangs = new AtomicBoolean();
        cluster.tallies.get(leader).onSync = () -> {
            hangs.set(true);
            released.join();
        };
        var _ = cluster.nodes.get(leader).admin().takeSnapshot(TallyCluster.WAIT);
        cluster.await("sync hangs", hangs::get);

        cluster.assertComplete(replaceFollower(leader));
        awaitHealth(leader, true, "has made no progress");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void prospectiveLeaderGivesWayIfItsQuorumNeedsACopy(boolean hangs) {
        cluster.close();
        cluster = new TallyCluster(root.resolve("five"), 5);
        List.of(1, 2, 3, 4, 5).forEach(this::start);
        cluster.nodes.keySet().forEach(cluster::awaitReady);
        cluster.await(
                "all five vote",
                () -> cluster.nodes.values().stream()
                        .allMatch(node -> node.health().safeToRestart().ok()));
        cluster.stop(1);
        // A restart would find the purged records, unless their segments are deleted.
        IntStream.range(0, 20).forEach(_ -> cluster.write(100));
        cluster.purgeLog();
        List.of(2, 3, 4, 5).forEach(cluster::stop);
        AtomicInteger first = new AtomicInteger();
        for (int id : List.of(4, 5)) {
            start(id);
            cluster.tallies.get(id).onWrite = () -> {
                first.compareAndSet(0, id);
                if (first.get() == id && hangs) {
                    released.join();
                } else if (first.get() == id && !released.isDone()) {
                    throw new IOException("a bad page");
                }
            };
        }

        start(1);

        cluster.await("node 1 has a copy", () -> cluster.tallies.get(1).restores.get() > 0);
        released.complete(null); // The comparison at its start would wait for the hung voter.
        cluster.assertComplete(1);
    }

    @Test
    void leadershipDoesNotCircleIfNoVoterCanExport() throws IOException {
        throwing.addAll(List.of(1, 2, 3));
        int empty = replaceFollower(cluster.leader());
        List<Integer> voters = Stream.of(1, 2, 3).filter(id -> id != empty).toList();
        voters.forEach(id -> awaitHealth(id, true, "no such column"));
        Instant since = Instant.now();

        awaitHealth(empty, false, "no such column");
        cluster.await("three more attempts", () -> changes(empty, Reason.REFUSED_BY_LEADER, since) >= 3);

        assertThat(voters)
                .allSatisfy(
                        id -> assertThat(changes(id, Reason.HANDED_OVER, since)).isZero());
        cluster.write(1);
        // A follower retries without a receiver, and then takes over.
        int leader = cluster.leader();
        throwing.removeIf(id -> id != leader);
        cluster.assertComplete(empty);
    }

    private long changes(int id, Reason reason, Instant since) {
        return cluster.nodes.get(id).status().roleChanges().stream()
                .filter(change -> change.reason() == reason && change.at().isAfter(since))
                .count();
    }

    @Test
    @Tag("long")
    void longBackupOfARepairIsNoStall() {
        int target = cluster.follower();
        PeerId source = PeerId.of(cluster.leader());
        ClusterAdmin admin = cluster.nodes.get(target).admin();
        Set<String> problems = ConcurrentHashMap.newKeySet();
        nextViews.put(target, out -> {
            Instant end = Instant.now().plus(Timeouts.fast().followerTimeout().multipliedBy(40));
            while (Instant.now().isBefore(end)) {
                out.write(new byte[64 << 10]);
                Optional.ofNullable(admin.fullCopyProblem()).ifPresent(problems::add);
                LockSupport.parkNanos(100_000_000);
            }
        });

        admin.forceRepair(PeerId.of(target), source, TallyCluster.WAIT.multipliedBy(3))
                .join();

        assertThat(nextViews).isEmpty();
        assertThat(problems).isEmpty();
    }

    @Test
    void backupWhoseSnapshotThrowsFailsAlone() {
        throwing.add(1);

        assertThatThrownBy(cluster.nodes.get(1).admin().backup(root.resolve("backup"), TallyCluster.WAIT)::join)
                .hasMessageContaining("no such column");

        assertThat(root.resolve("backup")).doesNotExist();
        cluster.assertComplete(1);
    }
}
