package io.zab.protocol.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.protocol.WriteBacklog;
import io.zab.protocol.WriteRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PressingWritesTest {
    private static final long MS = 1_000_000;
    private static final int BATCH_BYTES = 1_000;

    private record Write(long deadlineNanos, long timeoutNanos, boolean failsWhenFull) implements WriteRequest {
        @Override
        public ByteBuffer payload() {
            return ByteBuffer.allocate(BATCH_BYTES / 4);
        }
    }

    private static boolean arePressing(long now, boolean halfFull, List<Write> writes) {
        var pressing = new PressingWrites(
                new WriteBacklog(List.of(), halfFull ? writes.size() : Integer.MAX_VALUE, Long.MAX_VALUE),
                now,
                BATCH_BYTES);
        writes.forEach(pressing::add);
        return pressing.found();
    }

    @ParameterizedTest
    @CsvSource({
        "10000, 4999, 1, false",
        "10000, 5000, 1, true",
        "4000, 2000, 1, true",
        "3999, 3000, 3, false",
        "3999, 3000, 4, true",
        "2000, 999, 100, false",
        "0, 0, 100, false"
    })
    void halfOfTheTimeoutIsPressingButShortTimeoutsTakeABatch(
            long timeoutMillis, long ageMillis, int count, boolean pressing) {
        var write = new Write(timeoutMillis * MS, timeoutMillis * MS, /* failsWhenFull= */ true);

        assertThat(arePressing(ageMillis * MS, /* halfFull= */ false, Collections.nCopies(count, write)))
                .isEqualTo(pressing);
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -1, Long.MAX_VALUE})
    void longestTimeoutIsNotPressingWhereverTheClockStands(long now) {
        long timeout = Duration.ofDays(36_500).toNanos();

        assertThat(arePressing(now, /* halfFull= */ false, List.of(new Write(now + timeout, timeout, true))))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void halfOfThePermitsIsPressingUnlessTheCallerWaitsForOne(boolean failsWhenFull) {
        assertThat(arePressing(
                        0, /* halfFull= */ true, List.of(new Write(MS, MS, failsWhenFull), new Write(MS, MS, false))))
                .isEqualTo(failsWhenFull);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 300, false", "2, 4, 1000, false", "3, 4, 10000, true", "2, 4, 999, true"})
    void heldWritesArePressingAboveHalfOfTheCountOrBytesButOneIsNot(
            int count, int requestsMax, long bytesMax, boolean pressing) {
        var held = Collections.nCopies(count, new Write(MS, MS, /* failsWhenFull= */ true));

        assertThat(new PressingWrites(new WriteBacklog(held, requestsMax, bytesMax), 0, BATCH_BYTES).found())
                .isEqualTo(pressing);
    }

    @Test
    void writeThatTheDriverStillDelaysIsPressingToo() {
        var late = new Write(10_000 * MS, 10_000 * MS, /* failsWhenFull= */ false);

        assertThat(new PressingWrites(new WriteBacklog(List.of(late), 100, Long.MAX_VALUE), 5_000 * MS, BATCH_BYTES)
                        .found())
                .isTrue();
    }
}
