package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.internal.state.queue.QueueState;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When timers fire across restarts and in large numbers. Delayed messages stand for all timers. */
class TimerTest {
    private static final Duration DELAY = Duration.ofSeconds(25);
    private static final Duration FEW_TICKS = Duration.ofMillis(100);
    private static final int MANY = 14_000;
    private static final int PER_TICK = 4096;

    private final ScriptedCluster cluster = new ScriptedCluster();

    private WorkQueue<String> queue(int node, String name) {
        return cluster.zab(node).queue(name, Codec.strings(), QueueOptions.defaults());
    }

    private void offer(Duration delay) {
        cluster.await(queue(1, "one").offer("", 0, delay));
    }

    private void offerMany(Duration delay) {
        for (int i = 0; i < MANY; i++) {
            var _ = queue(1, "many").offer("", 0, delay);
        }
        cluster.run();
    }

    private int ready(int node, String name) {
        return cluster.await(queue(node, name).stats()).ready();
    }

    /** Asserts that the delay ends after the remaining time, and at most the given time later. */
    private void assertEndsAfter(Duration remaining, Duration lateness) {
        cluster.advance(remaining.minusMillis(10));
        assertThat(ready(3, "one")).as("ready before the delay has passed").isZero();
        cluster.advance(lateness);
        assertThat(ready(3, "one")).as("ready after the delay has passed").isOne();
    }

    @Test
    void rollingRestartDoesNotSetATimerBack() {
        offer(DELAY);
        cluster.advance(Duration.ofMillis(15_700));

        for (int id : List.of(2, 3)) {
            cluster.restart(id);
            cluster.advance(Duration.ofMillis(50));
        }
        cluster.elect(2);
        cluster.restart(1);

        assertEndsAfter(DELAY.minusMillis(15_800), FEW_TICKS);
    }

    @Test
    void followerThatRestartedDuringAnElectionDoesNotSetATimerBack() {
        offer(DELAY);
        cluster.advance(Duration.ofMillis(15_700));

        cluster.node(1).recipes.onNotLeading();
        cluster.restart(2);
        cluster.elect(3);
        cluster.elect(2);

        assertEndsAfter(DELAY.minusMillis(15_700), FEW_TICKS);
    }

    @Test
    void slowCatchUpBySnapshotSetsALongTimerBackByATenthOfItsDurationAtMost() throws IOException {
        offer(Duration.ofMinutes(12));
        cluster.advance(Duration.ofMinutes(1));

        cluster.restart(2);
        cluster.node(2).stalled = true;
        cluster.advance(Duration.ofSeconds(30));
        cluster.node(2).catchUpBySnapshot();
        cluster.elect(2);

        assertEndsAfter(Duration.ofSeconds(630), Duration.ofSeconds(3));
    }

    @Test
    void restartOfAllNodesSetsAShortTimerBackByASecondAtMost() {
        offer(DELAY);
        cluster.advance(Duration.ofSeconds(15));

        List.of(1, 2, 3).forEach(cluster::restart);
        cluster.elect(2);

        assertEndsAfter(DELAY.minusSeconds(15), FEW_TICKS.plusSeconds(1));
    }

    @Test
    void distantTimerCostsOneRecordAMinute() {
        offer(Duration.ofDays(1));
        cluster.advance(Duration.ofMinutes(11));
        int records = cluster.logSize();

        cluster.advance(Duration.ofMinutes(5));

        assertThat(cluster.logSize() - records).isEqualTo(5);
    }

    @Test
    void timersThatAreDueTogetherFireInSeveralRecords() {
        List<Integer> firedPerRecord = countFiredPerRecord();
        offerMany(Duration.ofSeconds(1));
        cluster.advance(Duration.ofMillis(500));

        cluster.jump(Duration.ofSeconds(2));
        cluster.advance(FEW_TICKS);

        assertThat(ready(1, "many")).isEqualTo(MANY);
        assertThat(firedPerRecord).allMatch(fired -> fired <= PER_TICK);
    }

    private List<Integer> countFiredPerRecord() {
        List<Integer> fired = new ArrayList<>();
        RecipeProcess process = cluster.zab(3).process();
        QueueState queues = cluster.node(3).recipes.parts().queues();
        process.observe(new StateListener() {
            private int before;

            @Override
            public void afterRecord() {
                queues.forEachQueue((_, stats) -> {
                    fired.add(stats.ready() - before);
                    before = stats.ready();
                });
            }
        });
        return fired;
    }

    @Test
    void timerCreatedWhileOverdueTimersAreFiringIsNotEarly() {
        offerMany(Duration.ofSeconds(1));
        cluster.advance(Duration.ofMillis(500));
        cluster.jump(Duration.ofSeconds(10));

        offer(Duration.ofSeconds(5));

        assertThat(ready(1, "many")).isLessThan(MANY);
        assertEndsAfter(Duration.ofSeconds(5), FEW_TICKS);
    }

    @Test
    void leaderChangeWhileOverdueTimersAreFiringDoesNotSetOthersBack() {
        offer(DELAY);
        offerMany(Duration.ofSeconds(1));
        cluster.advance(Duration.ofMillis(500));
        cluster.jump(Duration.ofSeconds(10));
        cluster.run();
        assertThat(ready(1, "many")).isBetween(1, MANY - 1);

        cluster.elect(2);

        assertEndsAfter(DELAY.minusMillis(10_500), FEW_TICKS);
    }

    @Test
    void newProcessThatLeadsWhileOverdueTimersAreFiringFiresNoTimerEarly() {
        offerMany(Duration.ofSeconds(1));
        cluster.advance(Duration.ofMillis(500));
        cluster.jump(Duration.ofSeconds(10));
        offer(Duration.ofSeconds(5));

        cluster.restart(2);
        cluster.elect(2);

        assertEndsAfter(Duration.ofSeconds(5), FEW_TICKS.multipliedBy(2));
        assertThat(ready(3, "many")).isEqualTo(MANY);
    }
}
