package io.zab.benchmarks.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class WarmUpTest {
    private long now;
    private long compiled;
    private int turns;
    private final WarmUp warmUp = new WarmUp(
            Duration.ofSeconds(30), new Runner(new PrintWriter(Writer.nullWriter())), () -> now, () -> compiled);

    @Test
    void endsWhenTheRateStopsRising() throws Exception {
        assertThat(run(0, 100, 150, 200, 205, 205)).isTrue();
        assertThat(turns).isEqualTo(5);
        assertThat(warmUp.notes()).isEmpty();
    }

    @Test
    void continuesAtAFlatRateWhileTheCompilersAreBusy() throws Exception {
        assertThat(run(3, 100, 100, 100, 200, 200, 200)).isTrue();
        assertThat(turns).isEqualTo(6);
    }

    @Test
    void reportsARateThatNeverBecomesSteady() throws Exception {
        assertThat(run(0, 0, 0, 100, 50, 100, 50, 50)).isFalse();
        assertThat(warmUp.notes()).contains("queue: the rate never became steady");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void findsTheCompilersOfThisJvm() {
        assertThat(new CompilerTime().nanos()).isPositive();
    }

    private boolean run(int compilingTurns, double... rates) throws Exception {
        return warmUp.run("queue", timing -> {
            now += timing.measured().toNanos();
            compiled += turns < compilingTurns ? timing.measured().toNanos() / 2 : 0;
            return rates[turns++];
        });
    }
}
