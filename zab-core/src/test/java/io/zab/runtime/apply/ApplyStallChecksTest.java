package io.zab.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.runtime.PeerStatuses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApplyStallChecksTest {
    private static final long STEP = 100_000_000;

    private final ApplyProgress progress = new ApplyProgress();
    private final List<String> warnings = new ArrayList<>();
    private final StallChecks monitor = new StallChecks(
            progress,
            Duration.ofSeconds(3),
            Duration.ofSeconds(1),
            Duration.ofNanos(STEP),
            (_, text) -> warnings.add(text));
    private long now;

    private long pass(int steps) {
        long stalled = 0;
        for (int i = 0; i < steps; i++) {
            now += STEP;
            stalled = monitor.measure(now);
        }
        return stalled;
    }

    @Test
    void callThatDoesNotReturnIsReportedOnceWithItsStack() {
        progress.onBusy();
        assertThat(pass(101)).isEqualTo(100 * STEP);
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("state machine stalled", "\tat ", "ApplyStallChecksTest");
        assertThat(monitor.check(PeerStatuses.looking(), now).notReadyReason()).contains("10000 ms");
        progress.onTransaction(0, 1);
        assertThat(pass(1)).isZero();
        assertThat(monitor.check(PeerStatuses.looking(), now)).isEqualTo(PeerStatuses.looking());
    }

    @Test
    void callIsTimedFromItsSecondCheckUntilItIsAStall() {
        progress.onBusy();
        pass(1);
        assertThat(monitor.isTimingApply()).isFalse();
        pass(29);
        assertThat(monitor.isTimingApply()).isTrue();
        pass(1);
        assertThat(monitor.isTimingApply()).isFalse();
        assertThat(monitor.isStateMachineStalled()).isTrue();
    }

    @Test
    void idleThreadSlowBatchAndProcessPauseAreNotStalls() {
        assertThat(pass(100)).isZero();
        progress.onBusy();
        for (int i = 0; i < 20; i++) {
            pass(5);
            progress.onTransaction(0, 5 * STEP);
        }
        pass(1);
        now += 600 * STEP;
        assertThat(pass(1)).isEqualTo(STEP);
        assertThat(warnings).isEmpty();
    }
}
