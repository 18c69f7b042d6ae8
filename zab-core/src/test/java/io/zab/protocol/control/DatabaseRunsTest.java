package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.protocol.control.CheckRecord.Contents;
import io.zab.protocol.replica.ReplicaControl;
import io.zab.protocol.replica.StoredVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks rules C4 and C12 to C14 on three databases under generated restarts. {@code -Dzab.control.seeds} selects other seeds. */
class DatabaseRunsTest {
    private ModelCluster cluster;
    private PeerId first;
    private PeerId second;
    private PeerId third;

    @ParameterizedTest
    @ValueSource(strings = {"ROWS", "SCANNED"})
    void disputedDatabaseStaysOutOfServiceThroughAnyRestart(Contents contents) {
        forEachSeed(contents, () -> {
            cluster.directory(first).corrupt = true;
            disputeFirst();

            disturb(
                    List.of(first, second),
                    () -> assertThat(serves(first))
                            .as("rule C13: the wrong node serves")
                            .isFalse());

            restart(third);
            await("only the wrong node is out of service", id -> serves(id) != id.equals(first));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"ROWS", "SCANNED"})
    void correctDatabaseThatWasDisputedEndsUnmarked(Contents contents) {
        forEachSeed(contents, () -> {
            cluster.directory(second).corrupt = true;
            disputeFirst();
            disturb(List.of(first, second), () -> {});

            restart(third);

            await("the correct node serves", id -> id.equals(second) || (serves(id) && isUnmarked(id)));
        });
    }

    @Test
    void otherRowsStayMarkedUntilARolloutMakesThemEqual() {
        forEachSeed(Contents.ROWS, () -> {
            cluster.directory(first).otherRows = 1;
            replica(second).compare(true);
            await("the node is marked", _ -> replica(first).control.rowsDiffer());
            disturb(List.of(first, second, third), () -> {
                ReplicaControl control = replica(first).control;
                assertThat(control.rowsDiffer() || control.isReplaying()).isTrue();
                assertThat(control.standing().isOutOfService()).isFalse();
            });

            for (PeerId id : List.of(second, third)) {
                cluster.directory(id).otherRows = 1;
                restart(id);
                disturb(List.of(first, second, third), () -> {});
            }

            await("all are unmarked", id -> isUnmarked(id) && reports(id, 0));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"ROWS", "SCANNED"})
    void nodesWithDifferentRowsAreNoMajority(Contents contents) {
        forEachSeed(contents, () -> {
            cluster.voters.forEach(id -> cluster.directory(id).otherRows = id.value());
            cluster.directory(first).otherChecksum = 1;
            replica(second).compare(true);
            await("the node may be a source", id -> replica(id).control.allowsCopyFrom(first));

            disturb(List.of(first, second, third), () -> {});

            await("all serve", id -> serves(id) && isUnmarked(id));
        });
    }

    @Test
    void runningNodesReportOtherRowsButNoOtherChecksum() {
        forEachSeed(Contents.SCANNED, () -> {
            cluster.directory(second).otherChecksum = 1;
            disturb(
                    List.of(first, second, third),
                    () -> assertThat(cluster.voters).noneMatch(id -> reports(id, 1)));
            for (int differences : new int[] {1, 0}) {
                cluster.directory(first).otherRows = differences;
                write();
                boolean wrong = differences > 0;
                await("all know", id -> reports(id, differences) && serves(id) != (wrong && id.equals(first)));
            }
        });
    }

    @Test
    void scannedNodeWithOtherValuesStaysSuspendedThroughAnyRestartUntilItsRepair() {
        forEachSeed(Contents.SCANNED, () -> {
            cluster.directory(first).otherRows = 1;
            write();
            await("the node is suspended", _ -> replica(first).control.isSuspended());

            staysSuspendedUntilItsRepair();
        });
    }

    private void staysSuspendedUntilItsRepair() {
        disturb(
                List.of(first, second, third),
                () -> assertThat(cluster.voters)
                        .filteredOn(id -> replica(id).control.isSuspended())
                        .containsExactly(first));
        run(10);
        replica(second).compare(false);
        run(10);
        assertThat(serves(first)).isFalse();

        cluster.running.get(second).announce(new CheckRecord.Repair(first, second, 0));
        await("all serve", this::serves);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ROWS", "SCANNED"})
    void onlyAScannedStateIsScannedAfterAWriteAndOnlyOnce(Contents contents) {
        forEachSeed(contents, () -> {
            run(200);
            replica(first).fullScans = 0;
            write();
            run(300);

            assertThat(replica(first).fullScans).isEqualTo(contents == Contents.SCANNED ? 1 : 0);
        });
    }

    @Test
    void nodeThatAScanOutvotesLeavesService() {
        forEachSeed(Contents.SCANNED, () -> {
            run(200);
            cluster.directory(first).corrupt = true;
            write();
            await("only the wrong node is out of service", id -> reports(id, 1) && serves(id) != id.equals(first));
        });
    }

    @Test
    void nodeThatThrewAloneServesAgainOnlyIfItsRowsAreRight() {
        for (boolean wrong : new boolean[] {false, true}) {
            forEachSeed(Contents.SCANNED, () -> {
                run(200);
                replica(second).compare(true);
                cluster.directory(first).corrupt = wrong;
                replica(first).control.threwAlone("a test");
                assertThat(serves(first)).isFalse();
                await(
                        "a comparison has decided",
                        _ -> replica(first).control.standing() == (wrong ? Standing.SUSPENDED : Standing.SERVING));
            });
        }
    }

    @Test
    void checksumThatDifferedForEqualRowsExcusesNoOtherRows() {
        forEachSeed(Contents.SCANNED, () -> {
            cluster.directory(first).otherChecksum = 1;
            for (int rows = 0; rows < 2; rows++) {
                cluster.directory(first).otherRows = rows;
                replica(second).compare(true);
                run(10);
                assertThat(serves(first)).isEqualTo(rows == 0);
            }
        });
    }

    @Test
    void noNodeDisturbsAScanAndFailedScansBecomeRare() {
        forEachSeed(Contents.SCANNED, () -> {
            run(200);
            List<Runnable> unfinished = new ArrayList<>();
            cluster.voters.forEach(id -> replica(id).scans = unfinished::add);
            cluster.directory(first).otherRows = 1;
            write();
            await("a scan", _ -> !unfinished.isEmpty());
            replica(first).control.snapshotIntervalPassed();
            run(25);
            assertThat(unfinished).hasSize(3);

            cluster.voters.forEach(id -> replica(id).scans = Runnable::run);
            replica(second).busy = true;
            replica(first).fullScans = 0;
            run(1000);
            assertThat(replica(first).fullScans).isBetween(1, 12);
        });
    }

    private void forEachSeed(Contents contents, Runnable scenario) {
        String[] seeds = System.getProperty("zab.control.seeds", "1..5").split("\\.\\.", 2);
        for (long seed = Long.parseLong(seeds[0]); seed <= Long.parseLong(seeds[1]); seed++) {
            cluster = new ModelCluster(seed);
            cluster.contents = contents;
            cluster.faulty = false;
            first = PeerId.of((int) (seed % 3) + 1);
            second = PeerId.of(first.value() % 3 + 1);
            third = PeerId.of(second.value() % 3 + 1);
            try {
                cluster.voters.forEach(this::restart);
                run(10);
                scenario.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("Seed " + seed + ": " + e + "\n" + String.join("\n", cluster.trace), e);
            }
        }
    }

    private void disputeFirst() {
        cluster.stop(third);
        restart(first);
        await("a dispute", _ -> replica(first).control.standing() == Standing.DISPUTED);
    }

    /** Restarts some of these nodes, alone or together, while records are late or lost. */
    private void disturb(List<PeerId> nodes, Runnable invariant) {
        cluster.faulty = true;
        for (int round = cluster.random.nextInt(6); round >= 0; round--) {
            nodes.stream().filter(_ -> cluster.random.nextBoolean()).forEach(this::restart);
            for (int step = cluster.random.nextInt(cluster.fault(20) ? 250 : 30); step > 0; step--) {
                cluster.step();
                invariant.run();
            }
        }
        cluster.faulty = false;
    }

    private void await(String goal, Predicate<PeerId> reached) {
        for (int seconds = 0; !cluster.running.keySet().stream().allMatch(reached); seconds++) {
            assertThat(seconds).as("seconds until %s", goal).isLessThan(300);
            run(1);
        }
    }

    private void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.runOneSecond();
        }
    }

    private void write() {
        cluster.voters.forEach(id -> replica(id).control.databaseWritten());
    }

    private void restart(PeerId id) {
        cluster.restart(id, 1, cluster.voters);
    }

    private ModelReplica replica(PeerId id) {
        return cluster.running.get(id).replica;
    }

    private boolean serves(PeerId id) {
        return replica(id).control.standing() == Standing.SERVING;
    }

    private boolean isUnmarked(PeerId id) {
        return cluster.directory(id).mark.equals(StoredVerdict.NONE);
    }

    private boolean reports(PeerId id, int differences) {
        ReplicaComparison latest = replica(id).control.latest();
        return latest != null && latest.differences().size() == differences;
    }
}
