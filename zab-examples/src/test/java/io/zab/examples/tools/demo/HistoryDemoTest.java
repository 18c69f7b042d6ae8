package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.history.Verdict;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Short runs of {@code demo --pauses N --kills N} with real processes. */
@Timeout(180)
@Tag("processes")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "SKIPPED(SIGSTOP)")
@Tag("long")
class HistoryDemoTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @Test
    void historyIsLinearizableWithPausedAndKilledLeaders(@TempDir Path directory) throws Exception {
        HistorySummary summary = run(directory, new HistoryDemo.Plan(3, 1, 1));

        assertThat(summary.good()).as(summary.text() + "\n" + output()).isTrue();
        assertThat(summary.pauses()).hasSize(1);
        assertThat(summary.pauses().get(0).asked()).isGreaterThan(10);
        assertThat(summary.killMillis()).hasSize(1);
        assertThat(summary.report().operations()).isGreaterThan(500);
        assertThat(output()).contains("SIGSTOP", "stale reads=0, verdict LINEARIZABLE", "SIGKILL");
    }

    /** Shows that the check can fail. A local read is stale only if it wins a race, so a run may contain none. */
    @Test
    void detectsStaleLocalReads(@TempDir Path parent) throws Exception {
        Path directory;
        HistorySummary summary;
        int runs = 0;
        do {
            output.reset();
            directory = Files.createDirectory(parent.resolve("run-" + ++runs));
            summary = run(directory, new HistoryDemo.Plan(3, 1, Duration.ofSeconds(1), 0, true));
        } while (summary.staleReads() == 0 && runs < 4);

        assertThat(summary.report().verdict()).as(output()).isEqualTo(Verdict.NOT_LINEARIZABLE);
        assertThat(summary.staleReads()).isPositive();
        assertThat(summary.good()).isFalse();
        assertThat(output()).contains("==>", "no order of these operations explains");
        assertThat(directory.resolve("history.txt")).content().contains("get -> ");
    }

    private HistorySummary run(Path directory, HistoryDemo.Plan plan) throws Exception {
        return HistoryDemo.run(new PrintStream(output, true, StandardCharsets.UTF_8), directory, plan);
    }

    private String output() {
        return output.toString(StandardCharsets.UTF_8);
    }
}
