package io.zab.testkit.internal.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HearingTest {
    private final Hearing hearing = new Hearing(1, 3, /* heartbeatNanos= */ 100, /* leaderTimeoutNanos= */ 400, 0);

    @Test
    void leaderThatLosesItsMajorityHasATenthOfAHeartbeatToStepDown() {
        assertThat(hearing.mustHaveSteppedDown(/* heardMajority= */ false)).isFalse();
        hearing.round(10);
        assertThat(hearing.mustHaveSteppedDown(/* heardMajority= */ false)).isFalse();
        hearing.round(11);
        assertThat(hearing.mustHaveSteppedDown(/* heardMajority= */ false)).isTrue();
    }

    @Test
    void regainedMajorityRestartsThatTime() {
        assertThat(hearing.mustHaveSteppedDown(/* heardMajority= */ false)).isFalse();
        hearing.round(50);
        assertThat(hearing.mustHaveSteppedDown(/* heardMajority= */ true)).isFalse();
        hearing.round(100);
        assertThat(hearing.mustHaveSteppedDown(/* heardMajority= */ false)).isFalse();
    }
}
