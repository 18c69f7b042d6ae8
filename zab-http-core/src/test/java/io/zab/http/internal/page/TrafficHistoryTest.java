package io.zab.http.internal.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TrafficHistoryTest {
    private final TrafficHistory traffic = new TrafficHistory();

    @Test
    void eachSampleCoversOnlyItsOwnInterval() {
        for (int millis = 1; millis <= 100; millis++) {
            traffic.record(TimeUnit.MILLISECONDS.toNanos(millis));
        }
        traffic.sample();
        traffic.sample();

        TrafficHistory.Sample busy = traffic.samples().get(0);
        assertThat(busy.perSecond()).isPositive();
        assertThat(busy.medianMillis()).isCloseTo(50, withinPercentage(2));
        assertThat(busy.p99Millis()).isCloseTo(99, withinPercentage(2));
        assertThat(traffic.samples().get(1))
                .extracting("perSecond", "medianMillis", "p99Millis")
                .containsExactly(0.0, null, null);
    }

    @Test
    void dropsTheOldestSamples() {
        traffic.sample(5);
        for (int i = 0; i < TrafficHistory.SAMPLES_MAX; i++) {
            traffic.sample(0);
        }

        assertThat(traffic.samples()).hasSize(TrafficHistory.SAMPLES_MAX).allMatch(sample -> sample.perSecond() == 0);
    }
}
