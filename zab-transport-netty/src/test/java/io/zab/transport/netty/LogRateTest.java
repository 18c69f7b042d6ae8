package io.zab.transport.netty;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.transport.netty.loop.LogRate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogRateTest {
    private final LogRate rate = new LogRate();

    @Test
    void doublesTheIntervalUpToTenMinutes() {
        assertThat(IntStream.range(0, 2_000).filter(second -> rate.admit(SECONDS.toNanos(second)) != null))
                .containsExactly(0, 10, 30, 70, 150, 310, 630, 1_230, 1_830);
    }

    @Test
    void countsTheSuppressedLines() {
        assertThat(rate.admit(0)).isEmpty();
        assertThat(rate.admit(1)).isNull();
        assertThat(rate.admit(2)).isNull();
        assertThat(rate.admit(SECONDS.toNanos(10))).contains("2 more times");
    }
}
