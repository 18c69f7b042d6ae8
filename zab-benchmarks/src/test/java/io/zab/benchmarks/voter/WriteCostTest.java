package io.zab.benchmarks.voter;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.benchmarks.load.Span;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteCostTest {
    @Test
    void dividesTheCpuTimeAmongTheWritesThatEndedInItsPeriod() {
        List<Span> writes = List.of(new Span(0, 1_000), new Span(1_000, 3_000), new Span(3_000, 9_000));

        assertThat(WriteCost.of(new TimedWrites.Result(writes, 5), new Span(500, 4_000), 800_000))
                .isEqualTo(new WriteCost(3, 6, 400, 5));
    }
}
