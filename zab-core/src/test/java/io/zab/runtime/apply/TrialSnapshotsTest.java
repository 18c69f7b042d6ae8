package io.zab.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrialSnapshotsTest {
    @ParameterizedTest
    @CsvSource({"8, 70, true", "8, 80, false", "1000000, 30, true", "1000000, 40, false"})
    void smallInputNeedsLessFreeHeapThanLargeInput(long inputBytes, long usedMib, boolean tried) {
        assertThat(TrialSnapshots.heapHoldsCopies(inputBytes, usedMib << 20, 100 << 20))
                .isEqualTo(tried);
    }
}
