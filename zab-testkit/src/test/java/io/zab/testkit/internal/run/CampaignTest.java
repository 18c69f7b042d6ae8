package io.zab.testkit.internal.run;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CampaignTest {
    @Test
    void workerExceptionStopsTheCampaignAndReachesTheCaller() {
        Thread waits = Thread.currentThread();
        Campaign campaign =
                new Campaign(Worlds.OWN, Plan.of(1), Long.MAX_VALUE - 1, Duration.ofMinutes(1), (_, _, _) -> {
                    if (Thread.currentThread() != waits) {
                        throw new IllegalStateException("thrown by a test");
                    }
                });

        assertThatThrownBy(() -> campaign.run(2)).hasMessage("thrown by a test");
    }
}
