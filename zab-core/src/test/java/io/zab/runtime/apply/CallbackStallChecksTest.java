package io.zab.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.NodeListener;
import io.zab.PeerId;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.support.NodeLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The callbacks run on the test's thread, and let time pass before they return. */
class CallbackStallChecksTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final List<String> warnings = new ArrayList<>();
    private final Callbacks callbacks = new Callbacks(
            Runnable::run,
            new NodeListener() {},
            new Permits(10, 1000, SECOND, System::nanoTime)::release,
            new NodeLog("test", PeerId.of(1)));
    private final StallChecks monitor = new StallChecks(
            new ApplyProgress(), Duration.ofSeconds(3), SECOND, SECOND, (_, text) -> warnings.add(text));
    private long now;

    private void spend(int checks, Duration each) {
        for (int i = 0; i < checks; i++) {
            now += each.toNanos();
            monitor.checkCallbacks(callbacks, now);
        }
    }

    @Test
    void blockedListenerIsReportedOnceWithItsStack() {
        callbacks.notifyListener(_ -> spend(20, SECOND));

        assertThat(warnings).singleElement().asString().contains("callback blocked", "ChecksTest.spend");
    }

    @Test
    void slowCallbacksIdleTimeAndPausesAreNotReported() {
        for (int i = 0; i < 5; i++) {
            callbacks.notifyListener(_ -> spend(2, Duration.ofMinutes(1)));
        }
        spend(20, SECOND);

        assertThat(warnings).isEmpty();
    }
}
