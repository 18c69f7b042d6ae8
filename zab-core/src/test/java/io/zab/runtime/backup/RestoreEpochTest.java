package io.zab.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Zxid;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class RestoreEpochTest {
    private static final Zxid BACKUP = Zxid.of(7, 1234);
    /** Three seconds into interval 8,640. */
    private static final Instant NOW = Instant.parse("2025-01-02T00:00:03Z");

    @Test
    void clockDecidesAndTheRestoreWaitsForItsInterval() {
        RestoreEpoch first = RestoreEpoch.choose(BACKUP, NOW, 0);

        assertThat(first).isEqualTo(new RestoreEpoch(8_641, Duration.ofSeconds(7), false));
        assertThat(RestoreEpoch.choose(BACKUP, NOW.plus(first.delay()), 0).value())
                .isEqualTo(8_642);
    }

    @Test
    void refusesABackupThatTheClockDoesNotCover() {
        assertThatThrownBy(() -> RestoreEpoch.choose(BACKUP, Instant.EPOCH, 0))
                .hasMessageContainingAll("epochAbove", "at least 7");
        assertThatThrownBy(() -> RestoreEpoch.choose(Zxid.of(8_000, 1), NOW, 7_999))
                .hasMessageContainingAll("until 2025-01-02T01:00:00Z", "at least 8000");
    }

    @Test
    void staysWithTheClockIfTheCallerBoundsARecentBackup() {
        assertThat(RestoreEpoch.choose(Zxid.of(8_000, 1), NOW, 8_003))
                .isEqualTo(new RestoreEpoch(8_641, Duration.ofSeconds(7), false));
    }

    @Test
    void callerDecidesWithAHigherEpoch() {
        assertThat(RestoreEpoch.choose(BACKUP, NOW, 20_000)).isEqualTo(new RestoreEpoch(20_000, Duration.ZERO, true));
    }

    @Test
    void refusalNamesTheSourceOfTooHighAnEpoch() {
        assertThatThrownBy(() -> RestoreEpoch.choose(BACKUP, NOW, BACKUP.value()))
                .hasMessageContaining("not a token");
        assertThatThrownBy(() -> RestoreEpoch.choose(BACKUP, Instant.parse("2200-01-01T00:00:00Z"), 0))
                .hasMessageContaining("Correct the clock");
        assertThatThrownBy(() -> RestoreEpoch.choose(Zxid.of(RestoreEpoch.MAX + 1, 0), NOW, 0))
                .hasMessageContaining("the backup has epoch");
    }
}
