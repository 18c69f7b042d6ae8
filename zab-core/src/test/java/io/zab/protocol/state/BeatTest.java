package io.zab.protocol.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The interval is 1,000 units of the clock. */
class BeatTest {
    private static Beat startedAt(long now) {
        Beat beat = new Beat(1000);
        beat.start(now);
        beat.tick(now);
        return beat;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -123_456, 777, Long.MAX_VALUE - 5_000})
    void lateRoundsDoNotAddUp(long start) {
        Beat beat = startedAt(start);
        long now = start;
        for (int i = 0; i < 100; i++) {
            assertThat(beat.nanosUntilNext()).isBetween(1L, 1000L);
            now += beat.nanosUntilNext() + 30;
            beat.tick(now);
        }

        assertThat(beat.number()).isEqualTo(101);
        assertThat(now - start).isBetween(99_800L, 100_030L);
    }

    @Test
    void groupsShareTenPhasesAlsoAfterAPauseOfTheirProcess() {
        Map<Long, Integer> groups = new HashMap<>();
        for (int start = 0; start < 1000; start += 4) {
            Beat beat = startedAt(start);
            beat.tick(7_350);
            assertThat(beat.number()).isEqualTo(2);
            groups.merge(beat.nanosUntilNext(), 1, Integer::sum);
        }

        assertThat(groups).hasSize(10);
        assertThat(groups.values()).containsOnly(25);
    }

    @Test
    void followerComesIntoThePhaseOfItsLeaderFromAnyOther() {
        for (int phase = 1; phase < 1000; phase += 37) {
            Beat beat = startedAt(0);
            List<Long> phases = new ArrayList<>();
            for (long now = 1; now < 20_000; now++) {
                long before = beat.number();
                beat.tick(now);
                if (now % 1000 == phase) {
                    beat.onLeadersPing();
                }
                if (beat.number() != before && now >= 10_000) {
                    phases.add(now % 1000);
                }
            }

            assertThat(phases).hasSize(10).containsOnly((long) phase);
        }
    }

    @Test
    void followerThatBecomesLeaderBeatsWithinAnInterval() {
        Beat beat = startedAt(0);
        beat.tick(900);
        beat.onLeadersPing();
        beat.tick(910);

        beat.onLeading();

        assertThat(beat.nanosUntilNext()).isEqualTo(1000);
    }

    @Test
    void noPatternOfPingsDelaysABeatBeyondItsLimitOrDoublesTheirRate() {
        SplittableRandom random = new SplittableRandom(1);
        for (int meanGap : new int[] {5, 300, 1000, 4000}) {
            Beat beat = startedAt(0);
            long lastBeatAt = 0;
            for (long now = 1; now < 200_000; now++) {
                long before = beat.number();
                beat.tick(now);
                if (random.nextInt(meanGap) == 0) {
                    beat.onLeadersPing();
                }
                if (beat.number() != before) {
                    assertThat(now - lastBeatAt).isBetween(750L, 1100L);
                    lastBeatAt = now;
                }
            }
            assertThat(lastBeatAt).isGreaterThan(198_000);
        }
    }
}
