package io.zab.runtime.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class ProgressLogTest {
    private final List<String> lines = new ArrayList<>();
    private int second;

    private void run(boolean ready, IntFunction<String> reason, List<String> transfers) {
        ProgressLog log = new ProgressLog(() -> reason.apply(second), () -> transfers, lines::add);
        log.start(0);
        for (second = 0; second <= 25; second++) {
            log.update(ready, 0, second * 1_000_000_000L);
        }
    }

    @Test
    void progressIsLoggedEveryTenSeconds() {
        run(false, at -> "restoring: " + at + " of 30 MiB", List.of());
        assertThat(lines)
                .containsExactly(
                        "not ready: restoring: 1 of 30 MiB",
                        "not ready: restoring: 11 of 30 MiB",
                        "not ready: restoring: 21 of 30 MiB");
    }

    @Test
    void unchangedCauseIsNotRepeatedWithinAMinute() {
        run(false, at -> "silent for " + at * 1000 + " ms", List.of());
        assertThat(lines).hasSize(1);
    }

    @Test
    void readyNodeLogsItsTransfers() {
        run(true, _ -> "", List.of("sending"));
        assertThat(lines).containsExactly("sending", "sending");
    }
}
