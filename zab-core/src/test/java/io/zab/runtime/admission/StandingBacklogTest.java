package io.zab.runtime.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.runtime.request.PermitKind;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The writes of callers that cannot wait, on a node that has sessions and completes two writes per millisecond. */
class StandingBacklogTest {
    private static final int FULL = 16_384;

    private long millis;
    private final Permits permits = new Permits(FULL, 64 << 20, Duration.ofSeconds(1), () -> millis * 1_000_000);

    /** Writes until a write is refused, and returns the number that were accepted. */
    private int write(int count) {
        permits.onUrgent();
        int taken = 0;
        while (taken < count && permits.take(PermitKind.WRITE, 1)) {
            taken++;
        }
        return taken;
    }

    private void pass(int duration) {
        millis += duration;
        int completed = Math.min(permits.requests(), 2 * duration);
        permits.release(completed, completed, 0);
    }

    private void importFor(int duration) {
        for (int passed = 0; passed < duration; passed += 20) {
            write(Integer.MAX_VALUE);
            pass(20);
        }
    }

    @Test
    void importThatRetriesKeepsTheQueueShortAndTheNodeBusy() {
        importFor(10_000);

        assertThat(permits.requests()).isBetween(Throttle.REQUESTS_MIN / 2, 2 * Throttle.REQUESTS_MIN);
    }

    @Test
    void overflowOfLessThanASecondKeepsTheFullLimit() {
        importFor(900);
        pass(500);

        assertThat(write(1_000)).isEqualTo(1_000);
    }

    @Test
    void batchIsAcceptedWholeAsSoonAsTheBacklogHasDrained() {
        importFor(10_000);
        pass(700);

        assertThat(write(FULL)).isEqualTo(FULL);
    }

    @Test
    void queueThatCompletesAllAtOnceDoesNotReturnTheFullLimitToTheImport() {
        importFor(10_000);
        permits.release(permits.requests(), permits.bytes(), 0);

        assertThat(write(FULL)).isLessThan(3 * Throttle.REQUESTS_MIN);
    }

    @Test
    void overflowsThatAreFarApartKeepTheFullLimit() {
        importFor(20);
        pass(3_000);
        importFor(20);

        assertThat(write(40)).isEqualTo(40);
    }

    @Test
    void nodeWithoutSessionsKeepsTheFullLimit() {
        for (int round = 0; round < 100; round++) {
            pass(20);
            while (permits.take(PermitKind.WRITE, 1)) {}
        }

        assertThat(permits.requests()).isEqualTo(FULL);
    }
}
