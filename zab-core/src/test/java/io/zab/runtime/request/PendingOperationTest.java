package io.zab.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.NotAppliedException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** {@code RequestSchedules} covers two threads that decide at the same time. */
class PendingOperationTest {
    private final PendingRead<String> read = new PendingRead<>(null, _ -> "unused", Duration.ofSeconds(1), 0, null);

    @Test
    void laterDecisionsDoNotChangeAResult() {
        assertThat(read.decide("first")).isTrue();
        assertThat(read.decide("second")).isFalse();
        assertThat(read.decideThrown(new IllegalStateException())).isFalse();
        assertThat(read.fail(() -> new NotAppliedException("deadline"))).isFalse();

        read.deliver();

        assertThat(read.future()).isCompletedWithValue("first");
    }

    @Test
    void laterDecisionsDoNotChangeAFailure() {
        NotAppliedException refusal = new NotAppliedException("refused");
        assertThat(read.fail(() -> refusal)).isTrue();
        assertThat(read.decide("late")).isFalse();
        assertThat(read.fail(() -> new NotAppliedException("deadline"))).isFalse();

        read.deliver();

        assertThat(read.future().handle((_, failure) -> failure)).isCompletedWithValue(refusal);
    }

    @Test
    void nullIsAResultLikeAnyOther() {
        assertThat(read.decide(null)).isTrue();
        assertThat(read.isDecided()).isTrue();
        assertThat(read.fail(() -> new NotAppliedException("deadline"))).isFalse();

        read.deliver();

        assertThat(read.future()).isCompletedWithValue(null);
    }
}
