package io.zab.runtime.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.control.CheckRecord.Digest;
import io.zab.protocol.control.CheckRecord.Reported;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RoundTest {
    private static final Set<PeerId> VOTERS = Set.of(PeerId.of(1), PeerId.of(2), PeerId.of(3));
    private static final PeerId THIRD = PeerId.of(3);
    private Round round = new Round(Zxid.of(1, 1), true, VOTERS);

    private void report(int node, int version, long code, long hash, long snapshotHash) {
        round.add(PeerId.of(node), new Digest(round.position, 1, "sum", version, code, hash, snapshotHash, Zxid.NONE));
        round.add(PeerId.of(node), new Reported(round.position, 1, false));
    }

    private void hashes(long... hashes) {
        for (int i = 0; i < hashes.length; i++) {
            report(i + 1, 1, 0, hashes[i], hashes[i]);
        }
    }

    private void nextRound() {
        round = round.next(new Zxid(round.position.value() + 1), true, VOTERS);
    }

    private List<PeerId> outvoted() {
        return VOTERS.stream().filter(round::isOutvoted).toList();
    }

    @Test
    void majorityOutvotesTheMinority() {
        hashes(7, 7, 8);
        assertThat(outvoted()).containsExactly(THIRD);
        assertThat(round.isCleared(THIRD)).isFalse();
    }

    @Test
    void picksNoSideWithoutAMajority() {
        hashes(7, 8, 9);
        assertThat(outvoted()).isEmpty();
        assertThat(round.result(Set.of()).differences().get(0).sides()).hasSize(3);
    }

    @Test
    void observersCannotOutvoteVoters() {
        hashes(7, 7, 7, 8, 8, 8, 8);
        assertThat(outvoted()).isEmpty();
        assertThat(round.isOutvoted(PeerId.of(4))).isTrue();
    }

    @Test
    void differentSnapshotBytesStopNoNode() {
        report(1, 0, 0, 7, 7);
        report(2, 0, 0, 7, 7);
        report(3, 0, 0, 8, 8);
        assertThat(outvoted()).isEmpty();
        assertThat(round.result(Set.of()).toString()).contains("[1, 2] and [3]", "HashMap");
    }

    @Test
    void nodeWithAnotherDigestVersionIsUnchecked() {
        hashes(7, 7);
        report(3, 2, 0, 8, 8);
        assertThat(outvoted()).isEmpty();
        assertThat(round.result(Set.of()).toString()).endsWith("nodes [1, 2] agree; unchecked: [3]");
    }

    @Test
    void digestFromOtherCodeStopsNoNode() {
        hashes(7, 7);
        report(3, 1, 1, 8, 8);
        assertThat(outvoted()).isEmpty();
    }

    @Test
    void equalSnapshotsOverruleTheDigest() {
        hashes(7, 7);
        report(3, 1, 0, 8, 7);
        assertThat(outvoted()).isEmpty();
    }

    @Test
    void copyOfADivergedStateMakesNoMajority() {
        hashes(7, 8, 8);
        round.add(THIRD, new Reported(round.position, 1, true));
        assertThat(outvoted()).isEmpty();
        assertThat(round.isCleared(THIRD)).isFalse();
    }

    @Test
    void failedDigestDoesNotClearADivergedNode() {
        hashes(7, 7);
        round.add(THIRD, new Reported(round.position, 1, true));
        assertThat(round.isCleared(THIRD)).isFalse();
    }

    @Test
    void ignoresDigestOfAnotherPosition() {
        hashes(7, 7);
        round.add(THIRD, new Digest(Zxid.of(1, 9), 1, "sum", 1, 0, 8, 8, Zxid.NONE));
        assertThat(outvoted()).isEmpty();
    }

    @Test
    void lastAgreementSkipsRoundsThatASideMissed() {
        hashes(5, 5, 5);
        nextRound();
        hashes(6, 6);
        nextRound();
        hashes(7, 7, 8);
        assertThat(round.result(Set.of()).differences().get(0).lastAgreed()).isEqualTo(Zxid.of(1, 1));
    }
}
