package io.zab.protocol.leader;

import static io.zab.protocol.leader.ImportLab.LEADER;
import static io.zab.protocol.leader.ImportLab.LEAD_RECORDS;
import static io.zab.protocol.leader.ImportLab.OBSERVER;
import static io.zab.protocol.leader.ImportLab.OTHER_OBSERVER;
import static io.zab.protocol.leader.ImportLab.SLOW_BYTES_PER_SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.protocol.LeftBehind;
import io.zab.protocol.LeftBehind.Cause;
import io.zab.protocol.WriteBacklog;
import io.zab.protocol.WriteRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule L14: the wait for slow nodes ends before it fails a write, and no sooner. {@link ImportLab} throws if a write fails. */
class PressingWriteWaitTest {
    private final ImportLab lab = new ImportLab(/* waitsForSlowNodes= */ true);
    /** The writes that the watched node still delays. */
    private final List<WriteRequest> delayed = new ArrayList<>();

    private record LargeWrite(ByteBuffer payload, long deadlineNanos, boolean failsWhenFull) implements WriteRequest {}

    private void fillHalfOfThePermits() {
        delayed.addAll(Collections.nCopies(100, new LargeWrite(ByteBuffer.allocate(1 << 20), 0, true)));
    }

    private int runSteadyLoad(int seconds, int slow) {
        return lab.run(seconds, slow, 1_000, Integer.MAX_VALUE).written();
    }

    private void watchPermits(int node) {
        lab.cluster.node(node).peer.watchBacklog(new WriteBacklog(delayed, Integer.MAX_VALUE, 198L << 20));
    }

    @ParameterizedTest
    @CsvSource({"3, 10000", "1, 10000", "41, 10000", "3, 2000", "1, 2000", "41, 2000"})
    void steadyLoadAboveASlowNodesPaceSucceeds(int writer, int timeoutMillis) {
        lab.importer = writer;
        lab.timeoutMillis = timeoutMillis;
        lab.narrowLinks(2 * SLOW_BYTES_PER_SECOND, OBSERVER);

        assertThat(runSteadyLoad(50, OBSERVER)).isGreaterThan(4_900);
        assertThat(lab.leftBehind()).isEqualTo(new LeftBehind(List.of(PeerId.of(OBSERVER)), Cause.PRESSING_WRITE));
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, 1, OTHER_OBSERVER})
    void halfOfANodesPermitsEndsTheWait(int writer) {
        lab.importer = writer;
        watchPermits(writer);
        lab.slowDown(OBSERVER);
        lab.runImport(3, OBSERVER);
        assertThat(lab.leftBehind()).isNull();

        fillHalfOfThePermits();
        lab.runImport(0.5, OBSERVER);

        assertThat(lab.leftBehind().cause()).isEqualTo(Cause.PRESSING_WRITE);
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, 1, OTHER_OBSERVER})
    void backlogThatHasDrainedDoesNotEndALaterWait(int writer) {
        lab.importer = writer;
        watchPermits(writer);
        fillHalfOfThePermits();
        lab.runImport(1, OBSERVER);
        delayed.clear();

        lab.slowDown(OBSERVER);
        lab.runImport(5, OBSERVER);

        assertThat(lab.leftBehind()).isNull();
    }

    @Test
    void leaderWaitsAgainAfterAMinute() {
        watchPermits(LEADER);
        fillHalfOfThePermits();
        lab.slowDown(OBSERVER);
        lab.runImport(3, OBSERVER);
        assertThat(lab.leftBehind()).isNotNull();
        delayed.clear();
        lab.cluster.runRounds(6_000);

        assertThat(lab.runImport(10, OBSERVER).lagRecordsMax()).isLessThanOrEqualTo(LEAD_RECORDS + 10);
        assertThat(lab.leftBehind()).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, 1, OTHER_OBSERVER})
    void importWithFourSecondsInFlightDoesNotEndTheWait(int importer) {
        lab.importer = importer;
        lab.timeoutMillis = 10_000;
        lab.slowDown(OBSERVER);

        lab.run(30, OBSERVER, 1_000, 4 * ImportLab.SLOW_RECORDS_PER_SECOND);

        assertThat(lab.leftBehind()).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, 1, OBSERVER})
    void fewWritesWithAShortTimeoutDoNotEndTheWait(int writer) {
        lab.slowDown(OBSERVER);

        for (int i = 0; i < 50; i++) {
            lab.cluster.node(writer).propose("x", 500);
            lab.runImport(0.2, OBSERVER);
        }

        assertThat(lab.leftBehind()).isNull();
    }

    @Test
    void lateWritesOfANodeThatLagsUntrackedDoNotEndTheWaitForOthers() {
        lab.weaken(OBSERVER);
        lab.runImport(8, OBSERVER);
        lab.slowDown(OTHER_OBSERVER);

        for (int i = 0; i < 100; i++) {
            lab.cluster.node(OBSERVER).propose("x", 4_000);
            lab.runImport(0.1, OTHER_OBSERVER);
        }

        assertThat(lab.leftBehind().cause()).isEqualTo(Cause.WEAK);
    }

    @Test
    void steadyLoadSucceedsAtANodeThatWasLeftBehindAndHasRecovered() {
        lab.weaken(OBSERVER);
        lab.runImport(4, OBSERVER);
        lab.weaken();
        lab.runImport(2, OBSERVER);
        assertThat(lab.leftBehind().peers()).containsExactly(PeerId.of(OBSERVER));

        lab.importer = OBSERVER;
        lab.timeoutMillis = 10_000;
        lab.narrowLinks(2 * SLOW_BYTES_PER_SECOND, OTHER_OBSERVER);

        runSteadyLoad(45, OTHER_OBSERVER);

        assertThat(lab.leftBehind())
                .isEqualTo(new LeftBehind(List.of(PeerId.of(OTHER_OBSERVER)), Cause.PRESSING_WRITE));
    }

    @Test
    void pressingWriteEndsANewLeadersWaitForAnArrivingNode() {
        lab.importer = 1;
        watchPermits(1);
        fillHalfOfThePermits();
        // The observer stays connected, but needs several round trips to synchronise.
        lab.cluster.delayMillis = (from, to) -> from == OBSERVER || to == OBSERVER ? 200 : 0;
        lab.cluster.runRounds(100);
        lab.cluster.leader().peer.transfer(() -> PeerId.of(1));
        lab.cluster.runUntil(() -> lab.cluster.node(1).peer.status().role() == Role.LEADING);
        for (int i = 0; i < 100; i++) {
            lab.cluster.node(1).propose("x".repeat(1_000));
        }

        lab.cluster.runRounds(20);

        assertThat(lab.leftBehind().cause()).isEqualTo(Cause.PRESSING_WRITE);
        assertThat(lab.leftBehind().peers()).contains(PeerId.of(OBSERVER));
        assertThat(lab.cluster.node(1).state).hasSize(100);
    }
}
