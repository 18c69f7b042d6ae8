package io.zab.runtime.backup;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.storage.ViewOutput;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LowDiskLimitTest {
    private static void countWaits(LowDiskLimit limit, long millis) throws IOException {
        limit.countWait(TimeUnit.MILLISECONDS.toNanos(millis));
        limit.run();
    }

    @Test
    void countsOnlyTheWaitsWhileTheDataDiskIsLow() throws IOException {
        AtomicBoolean low = new AtomicBoolean();
        LowDiskLimit limit = new LowDiskLimit(low::get);
        countWaits(limit, 10 * LowDiskLimit.MILLIS);
        low.set(true);
        countWaits(limit, LowDiskLimit.MILLIS);

        assertThatThrownBy(() -> countWaits(limit, 1)).hasMessageContaining("Add space to the data disk");
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 500, 9_000})
    void shareThatWorksOnlyDuringFsyncFinishesUnlessItHangs(long millisPerMebibyte) throws IOException {
        AtomicBoolean low = new AtomicBoolean();
        LowDiskLimit limit = new LowDiskLimit(low::get);
        low.set(true);
        AtomicLong cached = new AtomicLong();
        ViewOutput.Check sync = () -> countWaits(limit, cached.getAndSet(0) * millisPerMebibyte);
        ViewOutput.Check early = LowDiskLimit.earlySyncs(low::get, sync);
        for (int mebibytes = 1; mebibytes <= 200; mebibytes++) {
            cached.incrementAndGet();
            early.run();
            if (mebibytes % 32 == 0) {
                sync.run();
            }
            limit.endPause();
        }

        countWaits(limit, LowDiskLimit.MILLIS + LowDiskLimit.PAUSE_GROWTH * 32 * millisPerMebibyte);
        assertThatThrownBy(() -> countWaits(limit, 1)).hasMessageContaining("accepted no data");
    }

    @Test
    void backupOfADiskThatWasAlreadyLowMayWait() {
        assertThatCode(() -> countWaits(new LowDiskLimit(() -> true), 10 * LowDiskLimit.MILLIS))
                .doesNotThrowAnyException();
    }
}
