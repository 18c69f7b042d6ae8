package io.zab.heap;

import static io.zab.heap.HeapEstimate.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HeapEstimateTest {
    @ParameterizedTest
    @CsvSource({"32, 4", "128, 66", "256, 162", "384, 258", "1024, 738"})
    void capacityIsThatOfTheManualAndNamesItsHeap(long heapMib, long capacityMib) {
        assertThat(HeapEstimate.capacityOf(heapMib * MIB)).isEqualTo(capacityMib * MIB);
        assertThat(HeapEstimate.heapOf(capacityMib * MIB)).isEqualTo(heapMib * MIB);
    }

    @ParameterizedTest
    @ValueSource(longs = {24, 48, 64, 72, 128, 1024, 65_536})
    void recordsMayAlwaysTakeAThirdOfTheHeap(long heapMib) {
        long heap = heapMib * MIB;

        assertThat(HeapEstimate.forRecords(heap, HeapEstimate.capacityOf(heap), 0))
                .isGreaterThanOrEqualTo(heap / 3);
        assertThat(HeapEstimate.forRecords(heap, MIB, 0)).isEqualTo(heap / 3);
    }

    @ParameterizedTest
    @ValueSource(longs = {48, 128, 1024})
    void recordsGetNothingOfAHeapThatTheRecipesHaveFilled(long heapMib) {
        long capacity = HeapEstimate.capacityOf(heapMib * MIB);

        assertThat(HeapEstimate.forRecords(heapMib * MIB, capacity, capacity)).isZero();
        assertThat(HeapEstimate.forRecords(heapMib * MIB, capacity, 2 * capacity))
                .isZero();
    }
}
