package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a minimal demo with real processes, sockets and disks. */
@Timeout(120)
@Tag("integration")
class DemoTest {
    @Test
    void killingTheLeaderLosesNoAcknowledgedWrite(@TempDir Path directory) throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        DemoResult result = Demo.execute(new PrintStream(printed, true, StandardCharsets.UTF_8), directory, 3, 3, 1, 0);
        Summary summary = result.writes();

        String output = printed.toString(StandardCharsets.UTF_8);
        assertThat(result.good()).as(result.text() + "\n" + output).isTrue();
        assertThat(summary.leaderKills()).isEqualTo(1);
        assertThat(summary.failoverMillis()).hasSize(1);
        assertThat(summary.acknowledged()).isGreaterThan(10);
        assertThat(output)
                .contains(
                        "SIGKILL",
                        "has no leader and starts an election",
                        "votes for node",
                        "chooses epoch",
                        "is ready",
                        "failover took",
                        "lock billing");
        assertThat(result.recipes().itemMoveMillis()).as(output).isNotEmpty();
        assertThat(result.recipes().ownerships()).isGreaterThan(6);
        assertThat(result.recipes().messagesAccepted()).isPositive();
    }

    @Test
    @Tag("long")
    void aRollingRestartFailsNoRequest(@TempDir Path directory) throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        DemoResult result = Demo.execute(new PrintStream(printed, true, StandardCharsets.UTF_8), directory, 3, 3, 0, 3);
        Summary summary = result.writes();

        String output = printed.toString(StandardCharsets.UTF_8);
        assertThat(result.good()).as(result.text() + "\n" + output).isTrue();
        assertThat(summary.restarts().failed()).isZero();
        assertThat(summary.restarts().leaderPauseMillis()).hasSize(2);
        assertThat(summary.restarts().otherPauseMillis()).hasSize(1);
        assertThat(output)
                .contains("graceful shutdown of node", "is named the next leader", "writes paused for")
                .doesNotContain("has the votes");
    }

    /** The killed node opens its port before it is ready, and rejects writes until then. */
    @Test
    @Tag("long")
    void anEarlierKillDoesNotFailARollingRestart(@TempDir Path directory) throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        DemoResult result = Demo.execute(new PrintStream(printed, true, StandardCharsets.UTF_8), directory, 3, 3, 1, 1);

        assertThat(result.good())
                .as(result.text() + "\n" + printed.toString(StandardCharsets.UTF_8))
                .isTrue();
    }
}
