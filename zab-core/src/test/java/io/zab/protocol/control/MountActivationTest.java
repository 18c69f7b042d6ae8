package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import java.util.List;
import org.junit.jupiter.api.Test;

class MountActivationTest {
    private final MountActivation activation =
            new MountActivation(List.of(PeerId.of(1), PeerId.of(2), PeerId.of(3)), List.of(sum(3)));

    private static MountVersion sum(int version) {
        return new MountVersion(1, "sum", version);
    }

    private void announce(int peer, MountVersion version) {
        activation.onAnnouncement(PeerId.of(peer), version);
    }

    private List<MountVersion> activations(long now) {
        return activation.poll(now).stream()
                .filter(each -> !each.announcement())
                .map(MountActivation.Proposal::mount)
                .toList();
    }

    @Test
    void nodeAnnouncesOnceASecondUntilItsVersionIsActive() {
        var announcement = new MountActivation.Proposal(sum(3), true);
        assertThat(activation.poll(0)).containsExactly(announcement);
        assertThat(activation.poll(MountActivation.REPEAT_NANOS - 1)).isEmpty();
        assertThat(activation.poll(MountActivation.REPEAT_NANOS)).containsExactly(announcement);
        activation.onActive(sum(3));
        assertThat(activation.poll(9 * MountActivation.REPEAT_NANOS)).isEmpty();
    }

    @Test
    void lowestVersionThatAllVotersAnnouncedIsActivated() {
        announce(1, sum(3));
        announce(2, sum(2));
        assertThat(activations(0)).isEmpty();
        announce(3, sum(4));
        assertThat(activations(1)).containsExactly(sum(2));
        assertThat(activations(2)).isEmpty();
        assertThat(activations(MountActivation.REPEAT_NANOS))
                .as("repeated in case it was lost")
                .containsExactly(sum(2));
    }

    @Test
    void connectedObserverHoldsUpWhatWouldStopIt() {
        activation.setMembers(List.of(PeerId.of(1)), List.of(PeerId.of(9)));
        announce(1, sum(3));
        assertThat(activations(0))
                .as("a silent observer may be unable to skip the mount")
                .isEmpty();
        announce(9, sum(2));
        assertThat(activations(1)).containsExactly(sum(2));
        announce(9, sum(MountVersion.SKIPS));
        assertThat(activations(2)).containsExactly(sum(3));
    }

    @Test
    void restartOfAPeerErasesItsAnnouncement() {
        List.of(1, 2, 3).forEach(peer -> announce(peer, sum(3)));
        activation.onRegistration(PeerId.of(2));
        assertThat(activations(0)).isEmpty();
        assertThat(activation.describeMissing(1, 3)).contains("peers [2]");
    }

    @Test
    void announcementOfAnotherNameDoesNotCount() {
        announce(1, sum(3));
        announce(2, sum(3));
        announce(3, new MountVersion(1, "product", 3));
        assertThat(activations(0)).isEmpty();
    }

    @Test
    void activationFollowsTheCurrentVoters() {
        List.of(1, 2, 4).forEach(peer -> announce(peer, sum(3)));
        activation.setMembers(List.of(PeerId.of(1), PeerId.of(2), PeerId.of(4)), List.of());
        assertThat(activations(0))
                .as("an unconnected peer's announcement is not kept")
                .isEmpty();
        assertThat(activation.describeMissing(1, 3)).contains("peers [4]");
        announce(4, sum(3));
        assertThat(activations(1)).containsExactly(sum(3));
    }
}
