package io.zab.benchmarks.voter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.benchmarks.load.Span;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimedWritesTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void countsEveryWriteButMeasuresNoneOfTheRamp(int callers) throws Exception {
        AtomicLong started = new AtomicLong();
        long began = Span.now();

        TimedWrites.Result result = TimedWrites.run(new TimedWrites.Load(callers, 1_000, 1, 20, 0), reply -> {
            started.incrementAndGet();
            reply.completeWith(new CompletableFuture<>().completeOnTimeout(true, 2, TimeUnit.MILLISECONDS), 0);
        });

        assertThat(result.acknowledged()).isEqualTo(started.get());
        assertThat(result.measured())
                .isNotEmpty()
                .allMatch(write -> write.start() >= began + 20_000 && write.micros() >= 1_900);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void failedWriteFailsTheLoad(int callers) {
        IOException failure = new IOException("no quorum");

        assertThatThrownBy(() -> TimedWrites.run(
                        new TimedWrites.Load(callers, 1_000, 1, 0, 20),
                        reply -> reply.completeWith(CompletableFuture.failedFuture(failure), 0)))
                .hasRootCause(failure);
    }
}
