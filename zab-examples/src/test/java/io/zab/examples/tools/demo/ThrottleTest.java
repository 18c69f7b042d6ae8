package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ThrottleTest {
    @Test
    void pausesOnlyWhileEngaged() throws InterruptedException {
        Throttle throttle = new Throttle(Duration.ofMillis(1));
        assertThat(throttle.pause()).isFalse();
        throttle.engage();
        assertThat(throttle.pause()).isTrue();
        throttle.release();
        assertThat(throttle.pause()).isFalse();
    }

    @Test
    void releaseEndsAPause() throws Exception {
        Throttle throttle = new Throttle(Duration.ofDays(1));
        throttle.engage();
        FutureTask<Boolean> paused = new FutureTask<>(throttle::pause);
        new Thread(paused).start();

        throttle.release();

        assertThat(paused.get()).isFalse();
    }
}
