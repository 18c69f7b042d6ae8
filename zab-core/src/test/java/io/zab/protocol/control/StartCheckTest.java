package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule C6. In the model, each record takes 200 ms. */
class StartCheckTest {
    private final ModelCluster cluster = new ModelCluster(1);

    @BeforeEach
    void startVoters() {
        cluster.faulty = false;
        restart(1, 2, 3);
        run(3);
    }

    private void restart(int... ids) {
        IntStream.of(ids).forEach(id -> cluster.restart(PeerId.of(id), 1, cluster.voters));
    }

    private void restartWrong(int id) {
        cluster.directory(PeerId.of(id)).corrupt = true;
        restart(id);
    }

    private void run(int seconds) {
        IntStream.range(0, seconds).forEach(_ -> cluster.runOneSecond());
    }

    private ModelReplica replica(int id) {
        return cluster.running.get(PeerId.of(id)).replica;
    }

    private void assertAfter(int seconds, int id, Standing expected) {
        run(seconds);
        assertThat(replica(id).control.standing()).as("node %d", id).isEqualTo(expected);
    }

    @Test
    void missingVoterDelaysNoCorrectNode() {
        cluster.stop(PeerId.of(1));
        restart(3);
        assertAfter(2, 3, Standing.SERVING);
    }

    @Test
    void busyVoterDelaysNoCorrectNode() {
        replica(1).busy = true;
        restart(3);
        assertAfter(2, 3, Standing.SERVING);
    }

    @Test
    void nodesThatStartTogetherServeEvenIfTheyDiffer() {
        cluster.stop(PeerId.of(1));
        restart(2);
        restartWrong(3);
        assertAfter(2, 2, Standing.SERVING);
        assertAfter(0, 3, Standing.SERVING);
    }

    @Test
    void wrongNodeIsDisputedUntilAMajorityDecides() {
        cluster.stop(PeerId.of(1));
        restartWrong(3);
        assertAfter(40, 3, Standing.DISPUTED);
        restart(1);
        assertAfter(15, 3, Standing.SUSPENDED);
    }

    @Test
    void correctNodeIsDisputedOnlyUntilAMajorityDecides() {
        cluster.stop(PeerId.of(1));
        cluster.directory(PeerId.of(2)).corrupt = true;
        restart(3);
        assertAfter(5, 3, Standing.DISPUTED);
        restart(1);
        assertAfter(2, 3, Standing.SERVING);
        assertAfter(5, 2, Standing.SUSPENDED);
    }

    @Test
    void suspendedNodeDoesNotConfirmTheSecondNodeOfAWrongRelease() {
        restartWrong(3);
        assertAfter(3, 3, Standing.SUSPENDED);
        restartWrong(2);
        assertAfter(5, 2, Standing.DISPUTED);
        assertAfter(0, 1, Standing.SERVING);
    }

    @Test
    void waitForBusyVotersEndsAndTheComparisonFollows() {
        replica(1).busy = true;
        replica(2).busy = true;
        restartWrong(3);
        assertAfter(29, 3, Standing.UNCHECKED);
        assertAfter(2, 3, Standing.SERVING);
        assertThat(replica(3).warnedUnchecked).isTrue();
        replica(1).busy = false;
        replica(2).busy = false;
        assertAfter(10, 3, Standing.SUSPENDED);
    }

    private void hashFor(int seconds, int... ids) {
        for (int id : ids) {
            replica(id).hashNanos = Duration.ofSeconds(seconds).toNanos();
            replica(id).advancing = true;
        }
    }

    private void assertNeverServes(int seconds, int id) {
        for (int second = 0; second < seconds; second++) {
            run(1);
            assertThat(replica(id).control.standing()).as("after %d s", second).isNotEqualTo(Standing.SERVING);
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 100, 0", "3, 0, 100", "3, 100, 50", "4, 100, 0", "4, 0, 100"})
    void wrongNodeNeverServesWhileTheHashingGoesOn(int id, int ownSeconds, int votersSeconds) {
        hashFor(votersSeconds, 1, 2, 3);
        restartWrong(id);
        hashFor(ownSeconds, id);
        assertNeverServes(240, id);
        assertAfter(0, id, Standing.SUSPENDED);
    }

    @Test
    void correctNodeServesAfterOneLongHash() {
        restart(3);
        hashFor(100, 1, 2, 3);
        assertNeverServes(99, 3);
        assertAfter(5, 3, Standing.SERVING);
        assertThat(replica(3).warnedUnchecked).isFalse();
        assertThat(replica(3).hashes).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void wrongNodeWaitsForALongSnapshot(int writer) {
        cluster.stop(PeerId.of(2));
        restartWrong(3);
        replica(writer).busy = true;
        replica(writer).advancing = true;
        assertNeverServes(100, 3);
        replica(writer).busy = false;
        assertAfter(10, 3, Standing.DISPUTED);
    }

    @Test
    void wrongNodeWaitsForTheSlowVoterThatCanDecide() {
        restart(2);
        restartWrong(3);
        hashFor(100, 1);
        assertNeverServes(240, 3);
        assertAfter(0, 2, Standing.SERVING);
    }

    @Test
    void hashThatStallsEndsTheWaitThirtySecondsLater() {
        restart(3);
        hashFor(1000, 3);
        run(50);
        replica(3).advancing = false;
        assertAfter(28, 3, Standing.UNCHECKED);
        assertAfter(4, 3, Standing.SERVING);
        assertThat(replica(3).warnedUnchecked).isTrue();
    }

    @Test
    void votersViewsDoNotProlongTheWaitForAHungDigest() {
        restart(3);
        hashFor(1000, 1, 2, 3);
        replica(3).advancing = false;
        assertAfter(35, 3, Standing.SERVING);
    }

    @Test
    void comparisonsThatDecideNothingDoNotProlongTheWaitForEver() {
        replica(1).busy = true;
        restart(3);
        replica(3).digestVersion = 2;
        hashFor(10, 2, 3);
        assertAfter(120, 3, Standing.SERVING);
    }

    @Test
    void contradictedNodeDoesNotServeWhenItsWaitEnds() {
        replica(1).busy = true;
        restartWrong(3);
        assertAfter(32, 3, Standing.DISPUTED);
    }

    @Test
    void nodesThatStartTogetherShareOneComparisonThatNoOtherObserverJoins() {
        restart(4);
        run(3);
        cluster.running.values().forEach(node -> node.replica.hashes = 0);
        restart(3, 5);
        run(50);
        assertThat(cluster.running.values()).map(node -> node.replica.hashes).containsExactly(1, 1, 1, 0, 1);
    }

    @Test
    void fullComparisonFollowsAMinuteAfterTheLastStart() {
        restart(4);
        run(50);
        restart(3);
        run(50);
        assertThat(replica(4).hashes).isEqualTo(1);
        run(200);
        assertThat(replica(4).hashes).isEqualTo(2);
    }

    @Test
    void observerWaitsUpToTwoSecondsForOthersThatKeepJoining() {
        replica(1).hashes = 0;
        restart(4);
        for (int step = 0; step < 14; step++) {
            assertThat(replica(1).hashes).isEqualTo(step < 12 ? 0 : 1);
            restart(5);
            cluster.step();
        }
        assertAfter(0, 4, Standing.SERVING);
    }
}
