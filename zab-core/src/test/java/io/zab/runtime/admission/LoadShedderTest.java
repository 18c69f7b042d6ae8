package io.zab.runtime.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.runtime.request.PermitKind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

class LoadShedderTest {
    private static final long MILLI = 1_000_000;
    private static final Duration DEADLINE = Duration.ofMillis(200);

    private long backlog;
    private final Permits permits = new Permits(16_384, 1 << 20);
    private final LoadShedder shedder = new LoadShedder(() -> backlog, () -> MILLI, permits);

    @Test
    void nothingIsRejectedUntilAProposalHasExpiredBehindABacklog() {
        shedder.onExpired(0); // Without a backlog, the cause was something else, such as a lost quorum.
        backlog = 10_000;
        assertThat(shedder.check(DEADLINE, 1)).isNull();
        shedder.onExpired(2);
        assertThat(shedder.check(DEADLINE, 3)).contains("backlog of 10000", "200 ms");
        assertThat(shedder.check(Duration.ofMinutes(1), 3))
                .as("a deadline that can be met")
                .isNull();
        assertThat(shedder.check(DEADLINE, 3 + LoadShedder.ACTIVE_NANOS)).isNull();
    }

    /** A model in steps of one millisecond: 500 callers that retry at once, and one transaction applied per step. */
    @Test
    void retryingCallersGetMostOfTheCapacityAndLeaveAShortBacklog() {
        record Request(long deadline) {}
        Deque<Request> queue = new ArrayDeque<>();
        Deque<Request> awaited = new ArrayDeque<>();
        int answered = 0;
        for (long now = 0; now < 10_000 * MILLI; now += MILLI) {
            while (!awaited.isEmpty() && awaited.peek().deadline() <= now) {
                awaited.remove();
                shedder.onExpired(now);
            }
            while (awaited.size() < 500 && shedder.check(DEADLINE, now) == null) {
                assertThat(permits.take(PermitKind.THROTTLED, 1)).isTrue();
                queue.add(new Request(now + DEADLINE.toNanos()));
                awaited.add(queue.getLast());
                backlog++;
            }
            if (queue.remove().deadline() > now) {
                awaited.remove();
                answered++;
            }
            backlog--;
            permits.release(1, 1, 0);
        }
        assertThat(answered).isGreaterThan(9000);
        assertThat(queue).hasSizeLessThan(200);
    }
}
