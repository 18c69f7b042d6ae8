package io.zab.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** When an observation shows that a directory was rolled back. */
class SightingTest {
    private static final Sighting NONE = Sighting.none(PeerId.of(2), new StorageId(new UUID(7, 2)));

    private static Zxid z(String zxid) {
        return Zxid.parse(zxid);
    }

    @Test
    void emptyObservationShowsNoRollback() {
        assertThat(NONE.exceeds(0, Zxid.NONE)).isFalse();
    }

    @Test
    void detectsLostAcceptedEpoch() {
        Sighting seen = NONE.promised(4);
        assertThat(seen.exceeds(3, z("3:9"))).isTrue();
        assertThat(seen.exceeds(4, Zxid.NONE)).isFalse();
        assertThat(seen.promised(2)).as("the accepted epoch never decreases").isEqualTo(seen);
    }

    @Test
    void detectsLostRecordsOfAcceptedEpoch() {
        Sighting seen = NONE.holding(4, z("4:17"));
        assertThat(seen.exceeds(4, z("4:16"))).isTrue();
        assertThat(seen.exceeds(4, z("3:20"))).isTrue();
        assertThat(seen.exceeds(4, z("4:17"))).isFalse();
    }

    @Test
    void allowsShorterLogAfterLaterAcceptedEpoch() {
        assertThat(NONE.holding(4, z("4:17")).exceeds(5, z("4:16"))).isFalse();
    }

    @Test
    void laterAcknowledgementReplacesEarlierEpochs() {
        Sighting seen = NONE.holding(4, z("4:17")).holding(5, z("4:10"));
        assertThat(seen.exceeds(5, z("4:10"))).isFalse();
        assertThat(seen.exceeds(5, z("4:9"))).isTrue();
        assertThat(seen.holding(4, z("4:18")))
                .as("an acknowledgement from an earlier epoch is ignored")
                .isEqualTo(seen);
    }

    @Test
    void acknowledgementImpliesAcceptedEpoch() {
        assertThat(NONE.holding(4, z("3:9")).exceeds(3, z("3:9"))).isTrue();
    }

    @Test
    void mergeKeepsMaximumOfBothObservations() {
        Sighting promised = NONE.promised(6);
        Sighting holding = NONE.holding(4, z("4:17"));
        assertThat(promised.and(holding)).isEqualTo(holding.and(promised));
        assertThat(promised.and(holding).exceeds(5, z("5:0"))).isTrue();
        assertThat(promised.and(holding).exceeds(6, z("4:0"))).isFalse();
    }

    @Test
    void beforeExcludesObservationsFromThatEpochOn() {
        Sighting seen = NONE.holding(3, z("3:5")).promised(7);
        assertThat(seen.before(5)).isEqualTo(NONE.holding(3, z("3:5")));
        assertThat(seen.before(8)).isEqualTo(seen);
        assertThat(seen.before(3)).isEqualTo(NONE);
        assertThat(NONE.holding(3, z("3:5")).promised(4).before(5).exceeds(3, z("3:5")))
                .isTrue();
    }

    @Test
    void rollbackMarkIsPermanent() {
        Sighting rolledBack = NONE.holding(3, z("3:5")).forgetful();
        assertThat(rolledBack.isForgetful()).isTrue();
        assertThat(rolledBack.exceeds(9, z("9:0"))).isTrue();
        assertThat(rolledBack.and(NONE.promised(4)).isForgetful()).isTrue();
        assertThat(NONE.promised(4).and(rolledBack).isForgetful()).isTrue();
        assertThat(rolledBack).hasToString("detected as rolled back");
    }
}
