package io.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class VoterChangeTest {
    @Test
    void eachStepReturnsANewValue() {
        VoterChange growth = VoterChange.create().add(5, 4).add(4);
        VoterChange replacement = growth.remove(1).settingsUpdated();

        assertThat(growth).hasToString("VoterChange[add=[4, 5], remove=[]]").isNotEqualTo(replacement);
        assertThat(replacement)
                .hasToString("VoterChange[add=[4, 5], remove=[1], settingsUpdated]")
                .isEqualTo(VoterChange.create().settingsUpdated().remove(1).add(4, 5));
    }

    @Test
    void rejectsInvalidIds() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> VoterChange.create().add(0))
                .withMessageContaining("0 is outside 1..65535");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> VoterChange.create().remove(65_536))
                .withMessageContaining("65536 is outside");
    }

    @Test
    void rejectsAnIdThatIsBothAddedAndRemoved() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> VoterChange.create().add(2).remove(2))
                .withMessageContaining("Peer 2 is both added and removed");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> VoterChange.create().remove(2).add(2));
    }
}
