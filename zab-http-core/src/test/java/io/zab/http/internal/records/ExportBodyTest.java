package io.zab.http.internal.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ExportBodyTest {
    private static final int PARTS = 100_000;

    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 5);
    private final ExportBody body =
            new ExportBody(Collections.nCopies(PARTS, new byte[32 << 10]).iterator(), nanos::get, () -> 0);

    private int readAll(int secondsPerPart) {
        int parts = 0;
        for (; body.hasNext(); body.next()) {
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(secondsPerPart));
            parts++;
        }
        return parts;
    }

    @Test
    void exportOverASlowLinkMayTakeDays() {
        assertThat(readAll(3)).isEqualTo(PARTS);
    }

    @Test
    void exportEndsForAReaderThatOnlyAvoidsTheIdleTimeout() {
        assertThatThrownBy(() -> readAll(25)).hasMessageContaining("too slowly");
    }
}
