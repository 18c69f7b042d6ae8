package io.zab.runtime.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ThrottleTest {
    private static final int FULL = 16_384;
    private static final int MIB = 1 << 20;

    private long millis;
    private final Permits permits = new Permits(FULL, 64 * MIB, Duration.ofSeconds(1), () -> millis * 1_000_000);

    /** Takes permits until one is refused, releases them after this time, and returns their number. */
    private int flood(int size, long takesMillis) {
        int taken = 0;
        while (permits.tryTake(size, false)) {
            taken++;
        }
        millis += takesMillis;
        permits.release(taken, (long) taken * size, 0);
        return taken;
    }

    @Test
    void saturatedNodeAdmitsWhatItCompletesInAnEighthOfTheFollowerTimeout() {
        permits.onUrgent();
        assertThat(flood(1, 1_000)).isEqualTo(FULL);
        assertThat(flood(1, 25)).isEqualTo(FULL / 8);
        assertThat(flood(1, 100)).isEqualTo(FULL / 8);
        assertThat(flood(1, 1_500)).isEqualTo(FULL / 4);
        assertThat(flood(1, 0)).isEqualTo(Throttle.REQUESTS_MIN);
    }

    @Test
    void largeWritesAreThrottledButNeverShutOut() {
        permits.onUrgent();
        assertThat(flood(MIB, 1_000)).isEqualTo(64);
        assertThat(flood(MIB, 1_000)).isEqualTo(8);
        assertThat(flood(MIB, 0)).isEqualTo(4);
        assertThat(flood(32 * MIB, 0)).isEqualTo(1);
    }

    @Test
    void fullLimitReturnsWhenNoRequestIsRefusedForAWhile() {
        permits.onUrgent();
        flood(1, 1_000);
        millis += 1_000;
        assertThat(flood(1, 0)).isEqualTo(FULL);
    }

    @Test
    void nodeWithoutUrgentOperationsKeepsItsFullLimit() {
        flood(1, 1_000);
        assertThat(flood(1, 1_000)).isEqualTo(FULL);
    }

    @Test
    void priorityCommandsAndLocalReadsPassTheLoweredLimit() {
        permits.onUrgent();
        flood(MIB, 0);
        assertThat(permits.tryTake(4 * MIB, false)).isTrue();

        assertThat(permits.tryTake(1, false)).isFalse();
        assertThat(permits.isAvailable(1)).isFalse();
        assertThat(permits.tryTakeUnthrottled(1, false)).isTrue();
        assertThat(permits.tryTake(0, true)).isTrue();
    }
}
