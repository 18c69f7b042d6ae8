package io.zab.examples.processes;

import static io.zab.examples.processes.HoldWorkload.KEPT_LOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.processes.HoldIntervals.Interval;
import io.zab.examples.processes.ProcessCluster.Role;
import io.zab.examples.processes.ProcessCluster.Victim;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Kills, pauses and cuts off a process that holds a lock, work items, a message and an ephemeral key. The others must
 * take all of that over. The tests share one cluster, and its whole history is checked after each of them.
 */
@Tag("long")
@Timeout(600)
class ProcessFaultsTest {
    private static final Duration LEASE = ProcessCluster.FOLLOWER_TIMEOUT.multipliedBy(3);

    private static ProcessCluster cluster;

    @BeforeAll
    static void startCluster(@TempDir Path directory) throws Exception {
        cluster = new ProcessCluster(directory, LEASE, false);
        cluster.startMissing();
    }

    @AfterEach
    void recoverAndCheck() throws Exception {
        cluster.startMissing();
        cluster.tellAll("heal");
        cluster.settleAndCheck();
    }

    @AfterAll
    static void stopCluster() throws Exception {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void othersTakeOverFromKilledHolderAfterItsLease(Role role) throws Exception {
        Victim victim = cluster.prepare(role);
        long faultAt = System.nanoTime();

        cluster.kill(List.of(victim.member()));

        cluster.awaitTakeover(victim, "kill -9 of a " + role, faultAt);
        assertLeaseWasAwaited(victim.member());
    }

    @ParameterizedTest
    @EnumSource
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "There is no SIGSTOP")
    void othersTakeOverFromPausedHolder(Role role) throws Exception {
        Victim victim = cluster.prepare(role);
        long faultAt = System.nanoTime();

        victim.member().signal("STOP");
        try {
            cluster.awaitTakeover(victim, "SIGSTOP of a " + role, faultAt);
        } finally {
            victim.member().signal("CONT");
        }
    }

    @ParameterizedTest
    @CsvSource({"FOLLOWER, true", "FOLLOWER, false", "LEADER, true", "LEADER, false"})
    void othersTakeOverFromHolderBehindOneWayCut(Role role, boolean inbound) throws Exception {
        Victim victim = cluster.prepare(role);
        long faultAt = System.nanoTime();

        for (Member other : cluster.others(victim.member())) {
            if (inbound) {
                cluster.cut(other, victim.member());
            } else {
                cluster.cut(victim.member(), other);
            }
        }

        cluster.awaitTakeover(victim, "cut " + (inbound ? "to" : "from") + " a " + role, faultAt);
    }

    @Test
    void newProcessesTakeOverAfterAllNodesAreKilled() throws Exception {
        Victim victim = cluster.prepare(Role.FOLLOWER);
        long faultAt = System.nanoTime();

        cluster.kill(cluster.members());
        cluster.startMissing();
        cluster.tellAll("busy true");

        cluster.awaitTakeover(victim, "kill -9 and restart of all nodes", faultAt);
        assertLeaseWasAwaited(victim.member());
    }

    /** On a slow machine a suspicion or an election is written now and then, so this waits for a quiet period. */
    @Test
    void idleClusterThatHoldsLocksAppendsNothing() throws Exception {
        cluster.settleAndCheck();
        History history = cluster.history;
        long quiet = LEASE.multipliedBy(3).toNanos();

        history.await("no node appends for three leases while the lock stays held", () -> {
            long from = cluster.members().stream()
                    .mapToLong(Member::zxidChangedAt)
                    .max()
                    .orElseThrow();
            return cluster.members().stream().allMatch(member -> member.status().time() > from + quiet)
                    && history.holds
                            .latest(KEPT_LOCK, from + quiet)
                            .filter(hold -> hold.last() - hold.first() > quiet)
                            .isPresent();
        });
    }

    /**
     * A dead process cannot show an overlap. But it renewed its lease less than a lease before it was last valid, and
     * the cluster must wait 1.25 leases from then, even though the process's port is closed.
     */
    private static void assertLeaseWasAwaited(Member killed) {
        synchronized (cluster.history) {
            List<Interval> holds = cluster.history.holds.of(KEPT_LOCK);
            for (int i = 1; i < holds.size(); i++) {
                Interval hold = holds.get(i - 1);
                if (hold.process().equals(killed.name) && !cluster.history.holds.wasReleased(KEPT_LOCK, hold)) {
                    assertThat(Duration.ofNanos(holds.get(i).first() - hold.last()))
                            .as("gap between %s and %s", hold, holds.get(i))
                            .isGreaterThan(LEASE.dividedBy(4));
                }
            }
        }
    }
}
