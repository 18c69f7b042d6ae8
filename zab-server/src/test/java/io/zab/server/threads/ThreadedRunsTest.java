package io.zab.server.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ThreadedRunsTest {
    private static final int SEEDS = 48;

    /** The rarest mark is hit in about one run in twelve. A mark counts as unreachable after this many runs. */
    private static final int AT_MOST = 20 * SEEDS;

    @Test
    void everyFutureCompletesWithATrueOutcomeUnderApplicationAndDiskFaults() throws Exception {
        ThreadedRuns runs = new ThreadedRuns();
        List<String> broken = new ArrayList<>();

        for (int from = 1; from < AT_MOST && broken.isEmpty() && !runs.never().isEmpty(); from += SEEDS) {
            runs.run(from, from + SEEDS - 1, broken::add);
        }

        System.out.println(runs.rarest());
        assertThat(broken).isEmpty();
        assertThat(runs.never()).as("branches that no run has taken").isEmpty();
    }
}
