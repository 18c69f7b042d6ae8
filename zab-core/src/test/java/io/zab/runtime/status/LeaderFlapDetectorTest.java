package io.zab.runtime.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Reason;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaderFlapDetectorTest {
    private final LeaderFlapDetector detector = new LeaderFlapDetector();

    private String atSecond(int second, Reason reason) {
        return detector.recordLoss(reason, TimeUnit.SECONDS.toNanos(second));
    }

    @Test
    void sixthLossWithinAMinuteIsReportedWithAllReasons() {
        for (int second = 0; second < 50; second += 10) {
            assertThat(atSecond(second, Reason.LEADER_TIMEOUT)).isNull();
        }
        assertThat(atSecond(50, Reason.LEADER_LINK_LOST))
                .contains("6 times within a minute, with reasons [", "LEADER_TIMEOUT", "LEADER_LINK_LOST", "Check for");
    }

    @Test
    void lossesSpreadOverMoreThanAMinuteAreNotReported() {
        for (int second = 0; second < 1300; second += 13) {
            assertThat(atSecond(second, Reason.LEADER_TIMEOUT)).isNull();
        }
    }

    @Test
    void leadershipTransferIsNotALoss() {
        for (int second = 0; second < 50; second++) {
            assertThat(atSecond(second, Reason.HANDED_OVER)).isNull();
        }
    }
}
