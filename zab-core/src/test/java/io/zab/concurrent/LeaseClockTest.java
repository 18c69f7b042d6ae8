package io.zab.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class LeaseClockTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private long monotonic = Long.MAX_VALUE - 1_000_000_000;
    private long wallMillis = 1_800_000_000_000L;
    private long uptime = 5_000_000_000L;
    private boolean hasUptime = true;
    private int uptimeReads;
    private Duration pauseInNextRead = Duration.ZERO;

    private final LeaseClock clock = new LeaseClock(() -> monotonic, () -> wallMillis, this::readUptime);
    private final long origin = clock.nanoTime();

    private OptionalLong readUptime() {
        uptimeReads++;
        run(pauseInNextRead);
        pauseInNextRead = Duration.ZERO;
        return hasUptime ? OptionalLong.of(uptime) : OptionalLong.empty();
    }

    private void run(Duration time) {
        monotonic += time.toNanos();
        suspend(time);
    }

    private void suspend(Duration time) {
        wallMillis += time.toMillis();
        uptime += time.toNanos();
    }

    private Duration elapsed() {
        return Duration.ofNanos(clock.nanoTime() - origin);
    }

    @Test
    void readsNoFileWhileTheClocksAgree() {
        run(MINUTE);

        assertThat(elapsed()).isEqualTo(MINUTE);
        assertThat(uptimeReads).isOne();
    }

    @Test
    void countsEachSuspensionOnceAndAtTheFirstCall() {
        suspend(MINUTE);
        assertThat(elapsed()).hasMinutes(1);
        assertThat(elapsed()).hasMinutes(1);
        suspend(MINUTE);
        assertThat(elapsed()).hasMinutes(2);
    }

    @Test
    void ignoresStepsOfTheWallClock() {
        wallMillis += MINUTE.toMillis();
        assertThat(elapsed()).isZero();
        wallMillis -= 2 * MINUTE.toMillis();
        assertThat(elapsed()).isZero();
    }

    @Test
    void countsASuspensionAfterWhichTheWallClockIsSetBack() {
        suspend(MINUTE);
        wallMillis -= 10 * MINUTE.toMillis();

        assertThat(elapsed()).isEqualTo(MINUTE);
    }

    @Test
    void pauseDuringAComparisonIsNoSuspension() {
        wallMillis += MINUTE.toMillis();
        pauseInNextRead = Duration.ofSeconds(2);

        assertThat(elapsed()).hasSeconds(2);
    }

    @Test
    void withoutAnUptimeOnlyAStepForwardCounts() {
        hasUptime = false;
        wallMillis -= MINUTE.toMillis();
        assertThat(elapsed()).isZero();
        suspend(MINUTE);
        assertThat(elapsed()).isEqualTo(MINUTE);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void interruptedThreadReadsTheUptime() {
        Thread.currentThread().interrupt();
        OptionalLong read = LeaseClock.readUptime();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(read.orElse(0)).isPositive();
    }
}
