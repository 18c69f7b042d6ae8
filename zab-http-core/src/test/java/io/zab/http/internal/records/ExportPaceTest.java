package io.zab.http.internal.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ExportPaceTest {
    private static final long MILLISECOND = 1_000_000;

    private final AtomicLong applied = new AtomicLong(7);
    private long now = Long.MAX_VALUE - 50 * MILLISECOND;
    private final ExportPace pace = new ExportPace(applied::get, now);

    private long restAfter(long partMillis) {
        long began = now;
        now += partMillis * MILLISECOND;
        return pace.restNanos(began, now) / MILLISECOND;
    }

    @Test
    void exportRestsOnlyWhileItsNodeAppliesWrites() {
        assertThat(restAfter(1)).isZero();

        applied.incrementAndGet();
        for (int part = 0; part < 100; part++) {
            assertThat(restAfter(1)).isEqualTo(2);
        }

        assertThat(restAfter(1)).isZero();
    }

    @Test
    void stallDuringAPartCausesOnlyAShortRest() {
        applied.incrementAndGet();

        assertThat(restAfter(2_000)).isEqualTo(5);
    }
}
