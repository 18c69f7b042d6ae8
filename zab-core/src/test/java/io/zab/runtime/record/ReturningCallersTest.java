package io.zab.runtime.record;

import static io.zab.runtime.record.ReturningCallers.CALLERS_MAX;
import static io.zab.runtime.record.ReturningCallers.CALLER_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReturningCallersTest {
    private static final long TOOK = 1_000_000_000;

    private final ReturningCallers callers = new ReturningCallers(0);

    @Test
    void loneCallerNeverWaits() {
        callers.onAnswer(1, TOOK, 0);

        assertThat(callers.onArrival()).isTrue();
        assertThat(callers.beginWait(0)).isZero();
    }

    @Test
    void onlyTheFirstAndTheLastCallerOfAGroupWakeTheThread() {
        callers.onAnswer(1, TOOK, 0);
        callers.onAnswer(2, TOOK, 0);

        assertThat(callers.onArrival()).isTrue();
        assertThat(callers.beginWait(0)).isEqualTo(3 * CALLER_NANOS);
        assertThat(callers.onArrival()).isFalse();
        assertThat(callers.onArrival()).isTrue();
        assertThat(callers.beginWait(0)).isZero();
    }

    @Test
    void waitTakesAtMostHalfOfTheLastCommand() {
        callers.onAnswer(64, 100_000, 0);

        assertThat(callers.beginWait(10_000)).isEqualTo(40_000);
        assertThat(callers.beginWait(50_000)).isZero();
    }

    @Test
    void updateWakesAThreadWhoseWaitHasEndedWithoutAllCallers() {
        callers.onAnswer(64, TOOK, 0);
        callers.beginWait(0);
        callers.endWait();

        assertThat(callers.onArrival()).isTrue();
    }

    @Test
    void callersThatStayedAwayAreNotExpectedAgain() {
        callers.onAnswer(64, TOOK, 0);
        callers.onAnswer(1, TOOK, TOOK);
        callers.onArrival();

        assertThat(callers.beginWait(TOOK)).isZero();
    }

    @Test
    void largeGroupDoesNotWait() {
        callers.onAnswer(CALLERS_MAX + 1, TOOK, 0);

        assertThat(callers.beginWait(0)).isZero();
    }
}
