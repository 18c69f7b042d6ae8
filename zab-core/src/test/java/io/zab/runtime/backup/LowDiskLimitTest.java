package io.zab.runtime.backup;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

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

    @Test
    void backupOfADiskThatWasAlreadyLowMayWait() {
        assertThatCode(() -> countWaits(new LowDiskLimit(() -> true), 10 * LowDiskLimit.MILLIS))
                .doesNotThrowAnyException();
    }
}
