package io.zab.spring.shedlock;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RepeatAfterStallTest {
    @Test
    void onlyAFailureDuringAStallIsRepeated() {
        AtomicLong clock = new AtomicLong();
        AtomicLong repeats = new AtomicLong();

        assertThatThrownBy(() -> RepeatAfterStall.run(
                        clock::get,
                        () -> {
                            clock.addAndGet(Duration.ofSeconds(2).toNanos());
                            throw new AssertionError("Stalled");
                        },
                        () -> {
                            throw new AssertionError("Repeat " + repeats.incrementAndGet());
                        }))
                .hasMessage("Repeat 1");
    }
}
