package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff(new SplittableRandom(1));

    @Test
    void failedAttemptsBeforeALinkDoNotDelayTheRedialAfterIt() {
        IntStream.range(0, 10).forEach(_ -> backoff.next());
        assertThat(backoff.next()).isGreaterThan(300);
        backoff.onLinkDown(false);
        assertThat(backoff.next()).isLessThan(60);
    }

    @Test
    void linksThatKeepBreakingAreRedialledMoreSlowlyUntilOneIsStable() {
        IntStream.range(0, 10).forEach(_ -> backoff.onLinkDown(false));
        assertThat(backoff.next()).isBetween(375L, 625L);
        backoff.onLinkDown(true);
        assertThat(backoff.next()).isLessThan(30);
    }
}
