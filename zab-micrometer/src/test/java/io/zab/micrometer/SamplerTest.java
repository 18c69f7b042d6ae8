package io.zab.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SamplerTest {
    private long events;
    private long nanos;
    private final Sampler sampler = new Sampler(() -> events, nanos);

    /** Returns how many events of one second at this rate are taken. */
    private int takenInASecond(int rate) {
        int taken = 0;
        for (int i = 0; i < rate; i++) {
            events++;
            nanos += 1_000_000_000 / rate;
            taken += sampler.takes(nanos) ? 1 : 0;
        }
        return taken;
    }

    @Test
    void samplesUnderLoadAndTakesEveryEventOnceTheLoadHasPassed() {
        assertThat(takenInASecond(4_000)).isEqualTo(4_000);
        takenInASecond(200_000);
        assertThat(takenInASecond(200_000)).isBetween(4_000, 6_000);
        takenInASecond(10);
        assertThat(takenInASecond(10)).isEqualTo(10);
    }
}
