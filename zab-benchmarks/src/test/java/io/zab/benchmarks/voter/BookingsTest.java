package io.zab.benchmarks.voter;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.benchmarks.load.Span;
import java.util.List;
import org.junit.jupiter.api.Test;

class BookingsTest {
    @Test
    void writeThatOutlastsTheMeasuredTimeCountsInTheMeanButNotInTheRate() {
        Span inRamp = new Span(0, 500_000);
        Span prompt = new Span(1_200_000, 1_300_000);
        Span starved = new Span(600_000, 2_500_000);

        Bookings.Times times = Bookings.summarize(List.of(inRamp, prompt, starved), new Span(1_000_000, 2_000_000));

        assertThat(times).isEqualTo(new Bookings.Times(1, 2, 1_000, 1_900));
    }
}
