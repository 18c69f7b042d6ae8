package io.zab.http.internal.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.page.FailoverHistory.Failover;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FailoverHistoryTest {
    private final FailoverHistory history = new FailoverHistory();

    @BeforeEach
    void electTheFirstLeader() {
        for (int node = 1; node <= 3; node++) {
            add(step(node, node, "LOOKING"), ready(10 + node, node, 1, 3));
        }
    }

    @Test
    void firstElectionAndReturnOfAFollowerAreNoFailovers() {
        add(step(1_000, 1, "KILLED"), step(2_000, 1, "STARTED"), step(3_000, 1, "LOOKING"), ready(3_010, 1, 1, 3));

        assertThat(history.last()).isNull();
    }

    @Test
    void failoverRunsFromTheFaultUntilTheFirstNodeIsReady() {
        killLeader();

        Failover failover = history.last();
        assertThat(failover).extracting("at", "epoch", "leader", "millis").containsExactly(1_000L, 2L, 2, 40.0);
        assertThat(steps()).containsExactly("0 3 KILLED", "5 1 LOOKING", "6 2 LOOKING", "40 2 READY", "45 1 READY");
    }

    @Test
    void returnOfTheOldLeaderIsNotPartOfTheFailover() {
        killLeader();
        Failover before = history.last();

        add(step(5_000, 3, "STARTED"), step(6_000, 3, "LOOKING"), ready(6_020, 3, 2, 2));

        assertThat(history.last()).isEqualTo(before);
    }

    @Test
    void stepsMayArriveLateAndTwice() {
        add(step(1_006, 2, "LOOKING"), ready(1_040, 2, 2, 2));
        killLeader();

        assertThat(steps()).containsExactly("0 3 KILLED", "5 1 LOOKING", "6 2 LOOKING", "40 2 READY", "45 1 READY");
    }

    @Test
    void failoverIncludesTheTimeWithoutAQuorum() {
        add(step(500, 1, "KILLED"), step(1_000, 3, "KILLED"), step(1_005, 2, "LOOKING"));
        assertThat(history.last()).isNull();

        add(step(60_000, 1, "STARTED"), step(61_000, 1, "LOOKING"), ready(61_050, 2, 2, 2));

        assertThat(history.last().millis()).isEqualTo(60_050);
        assertThat(steps()).startsWith("0 3 KILLED", "5 2 LOOKING", "59000 1 STARTED");
    }

    @Test
    void oldFaultIsNotTakenForTheCause() {
        add(step(1_000, 1, "KILLED"), step(90_000, 2, "LOOKING"), ready(90_030, 2, 2, 2));

        assertThat(steps()).containsExactly("0 2 LOOKING", "30 2 READY");
    }

    @Test
    void abandonedTransferIsNotTakenForTheBeginning() {
        add(step(100, 3, "HANDING_OVER"), step(200, 3, "HAND_OVER_GIVEN_UP"));
        add(step(900, 3, "HANDING_OVER"), step(905, 2, "LOOKING"), ready(920, 2, 2, 2));

        assertThat(history.last().millis()).isEqualTo(20);
    }

    @Test
    void lastFailoverOutlivesItsSteps() {
        killLeader();
        Failover before = history.last();

        for (int i = 1; i <= FailoverHistory.STEPS_MAX; i++) {
            add(step(i * 2_000L, 3, "LOOKING"), ready(i * 2_000L + 10, 3, 2, 2));
        }

        assertThat(history.last()).isEqualTo(before);
    }

    private void killLeader() {
        add(step(1_000, 3, "KILLED"));
        add(step(1_006, 2, "LOOKING"), ready(1_040, 2, 2, 2), step(1_041, 2, "FIRST_WRITE"));
        add(step(1_005, 1, "LOOKING"), ready(1_045, 1, 2, 2));
    }

    private void add(Step... steps) {
        history.add(List.of(steps));
    }

    private List<String> steps() {
        return history.last().steps().stream()
                .map(step -> Math.round(step.millis()) + " " + step.node() + " " + step.kind())
                .toList();
    }

    private static Step step(long millis, int node, String kind) {
        return new Step(millis * 1_000, node, kind, 0, 0, "");
    }

    private static Step ready(long millis, int node, long epoch, int leader) {
        return new Step(millis * 1_000, node, "READY", epoch, leader, "");
    }
}
