package io.zab.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.control.CheckRecord;
import io.zab.protocol.control.CheckRecord.Contents;
import io.zab.protocol.control.CheckRecord.Digest;
import io.zab.protocol.control.CheckRecord.Reported;
import io.zab.protocol.control.ComparisonKind;
import io.zab.protocol.control.Standing;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparisonTest {
    private static final Set<PeerId> VOTERS = Set.of(PeerId.of(1), PeerId.of(2), PeerId.of(3));
    private static final PeerId THIRD = PeerId.of(3);
    private static final ComparisonKind CONFIRMING = ComparisonKind.FULL;
    private Comparison comparison = new Comparison(Zxid.of(1, 1), CONFIRMING, VOTERS);

    private void report(int node, int version, long code, long hash, long contentsHash) {
        comparison.add(
                PeerId.of(node),
                new Digest(
                        comparison.position,
                        1,
                        "sum",
                        version,
                        code,
                        hash,
                        contentsHash,
                        Zxid.NONE,
                        Contents.UNSTATED));
        comparison.add(PeerId.of(node), new Reported(comparison.position, 1, Standing.SERVING));
    }

    private void hashes(long... hashes) {
        for (int i = 0; i < hashes.length; i++) {
            report(i + 1, 1, 0, hashes[i], hashes[i]);
        }
    }

    private void setStanding(int node, Standing standing) {
        comparison.add(PeerId.of(node), new Reported(comparison.position, 1, standing));
    }

    private void nextComparison() {
        comparison = comparison.next(new Zxid(comparison.position.value() + 1), CONFIRMING, VOTERS);
    }

    private List<PeerId> outvoted() {
        return VOTERS.stream()
                .filter(node -> new Verdicts(comparison).of(node) == Verdict.OUTVOTED)
                .toList();
    }

    /** Reports equal digests, with the snapshots of the first two nodes and that of the third. */
    private void snapshots(Contents first, Contents third, long thirdHash) {
        for (PeerId node : VOTERS) {
            boolean last = node.equals(THIRD);
            comparison.add(
                    node,
                    new Digest(
                            comparison.position,
                            1,
                            "sum",
                            1,
                            0,
                            7,
                            last ? thirdHash : 0,
                            Zxid.NONE,
                            last ? third : first));
            setStanding(node.value(), Standing.SERVING);
        }
    }

    private List<PeerId> differing() {
        return comparison.result(Set.of()).differingFrom(PeerId.of(1));
    }

    @ParameterizedTest
    @CsvSource({"ROWS, ROWS", "ROWS, UNSTATED", "UNSTATED, ROWS"})
    void nodeWithOtherRowsServesButIsNoSource(Contents first, Contents third) {
        snapshots(first, third, 1);
        assertThat(differing()).containsExactly(THIRD);
        assertThat(new Verdicts(comparison).all().values())
                .containsExactly(Verdict.CONFIRMED, Verdict.CONFIRMED, Verdict.SNAPSHOT_DIFFERS);
    }

    @ParameterizedTest
    @CsvSource({
        "UNORDERED, UNORDERED",
        "UNSTATED, UNSTATED",
        "UNSTATED, UNORDERED",
        "ROWS, UNORDERED",
        "UNORDERED, ROWS"
    })
    void stateOnTheHeapIsComparedOnlyByItsDigest(Contents first, Contents third) {
        snapshots(first, third, 1);
        assertThat(differing()).isEmpty();
        assertThat(comparison.rowsDiffer(THIRD, /* before= */ false)).isFalse();
        assertThat(new Verdicts(comparison).of(THIRD)).isEqualTo(Verdict.CONFIRMED);
    }

    @Test
    void onlyAFullComparisonClearsADifferenceOfRows() {
        snapshots(Contents.ROWS, Contents.ROWS, 1);
        comparison = comparison.next(Zxid.of(1, 2), ComparisonKind.DIGESTS, VOTERS);
        snapshots(Contents.ROWS, Contents.ROWS, 0);
        assertThat(differing()).containsExactly(THIRD);

        nextComparison();
        snapshots(Contents.ROWS, Contents.ROWS, 0);
        assertThat(differing()).isEmpty();
    }

    private void rows(long... hashes) {
        for (int i = 0; i < hashes.length; i++) {
            comparison.add(
                    PeerId.of(i + 1),
                    new Digest(comparison.position, 1, "sum", 1, 0, 7, hashes[i], Zxid.NONE, Contents.ROWS));
            setStanding(i + 1, Standing.SERVING);
        }
    }

    @Test
    void scanWithoutTheWrongNodeKeepsItsDifference() {
        rows(0, 0, 1);
        nextComparison();
        rows(2, 2);
        assertThat(differing()).containsExactly(THIRD);
    }

    @Test
    void scanWithoutOneNodeOfTheMajorityClearsADifference() {
        rows(1, 0, 0);
        nextComparison();
        rows(2, 2);
        assertThat(differing()).isEmpty();
    }

    @Test
    void differenceOfRowsNamesTheLastScanThatAgreed() {
        rows(0, 0, 0);
        comparison = comparison.next(Zxid.of(1, 2), ComparisonKind.DIGESTS, VOTERS);
        rows(0, 0, 0);
        nextComparison();
        rows(0, 0, 1);
        assertThat(comparison.rowDifferences().get(0).lastAgreed()).isEqualTo(Zxid.of(1, 1));
    }

    @Test
    void observerWithoutTheDatabaseIsChecked() {
        rows(0, 0, 0);
        comparison.add(PeerId.of(4), new Reported(comparison.position, 0, Standing.SERVING));
        assertThat(comparison.result(Set.of()).checked()).contains(PeerId.of(4));
    }

    @Test
    void majorityOutvotesTheMinority() {
        hashes(7, 7, 8);
        assertThat(outvoted()).containsExactly(THIRD);
        assertThat(new Verdicts(comparison).of(THIRD).endsSuspension()).isFalse();
    }

    @Test
    void picksNoSideWithoutAMajority() {
        hashes(7, 8, 9);
        assertThat(outvoted()).isEmpty();
        assertThat(comparison.result(Set.of()).differences().get(0).sides()).hasSize(3);
    }

    @Test
    void servingVotersDisputeANewNodeOnlyIfTheyAgree() {
        hashes(7);
        report(3, 1, 0, 9, 9);
        comparison.add(THIRD, new Reported(comparison.position, 1, Standing.UNCHECKED));
        assertThat(new Verdicts(comparison).of(THIRD)).isEqualTo(Verdict.DISPUTED);

        report(2, 1, 0, 8, 8);
        assertThat(new Verdicts(comparison).of(THIRD).isContradicted()).isFalse();
    }

    @Test
    void twoServingVotersThatDisagreeDisputeNoNewObserver() {
        hashes(7, 8);
        report(4, 1, 0, 9, 9);
        setStanding(4, Standing.UNCHECKED);
        assertThat(new Verdicts(comparison).of(PeerId.of(4)).isContradicted()).isFalse();
    }

    @Test
    void loneServingVoterDisputesNoNodeIfNoTwoVotersAgree() {
        hashes(7, 8, 9);
        setStanding(2, Standing.DISPUTED);
        setStanding(3, Standing.UNCHECKED);
        assertThat(new Verdicts(comparison).all().values()).noneMatch(Verdict::isContradicted);
    }

    @Test
    void suspendedVoterDoesNotExcuseANodeThatIsWrongInAnotherWay() {
        hashes(7, 8, 9);
        setStanding(2, Standing.SUSPENDED);
        setStanding(3, Standing.UNCHECKED);
        assertThat(new Verdicts(comparison).of(THIRD)).isEqualTo(Verdict.DISPUTED);
    }

    @Test
    void observersCannotOutvoteVoters() {
        hashes(7, 7, 7, 8, 8, 8, 8);
        assertThat(outvoted()).isEmpty();
        assertThat(new Verdicts(comparison).of(PeerId.of(4))).isEqualTo(Verdict.OUTVOTED);
    }

    @Test
    void differentSnapshotBytesStopNoNode() {
        report(1, 0, 0, 7, 7);
        report(2, 0, 0, 7, 7);
        report(3, 0, 0, 8, 8);
        assertThat(outvoted()).isEmpty();
        assertThat(comparison.result(Set.of()).toString()).contains("[1, 2] and [3]", "unsorted");
        assertThat(new Verdicts(comparison).of(THIRD)).isEqualTo(Verdict.SNAPSHOT_DIFFERS);
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "3, 0"})
    void votersThatAreWrongInDifferentMountsAreOutvotedUnlessAllAre(int mounts, int expected) {
        for (int mount = 1; mount <= mounts; mount++) {
            for (int node = 1; node <= 3; node++) {
                long hash = node == mount ? 8 : 7;
                comparison.add(
                        PeerId.of(node),
                        new Digest(comparison.position, mount, "m", 1, 1, hash, hash, Zxid.NONE, Contents.UNSTATED));
                setStanding(node, Standing.SERVING);
            }
        }
        assertThat(outvoted()).hasSize(expected);
    }

    @Test
    void scannedRowsOutvoteANodeButDisputeNone() {
        snapshots(Contents.SCANNED, Contents.SCANNED, 1);
        assertThat(outvoted()).containsExactly(THIRD);

        setStanding(2, Standing.SUSPENDED);
        setStanding(3, Standing.UNCHECKED);
        assertThat(new Verdicts(comparison).of(THIRD).isContradicted()).isFalse();
    }

    @Test
    void nodeWithAnotherDigestVersionIsUnchecked() {
        hashes(7, 7);
        report(3, 2, 0, 8, 8);
        assertThat(outvoted()).isEmpty();
        assertThat(comparison.result(Set.of()).toString()).endsWith("nodes [1, 2] agree; unchecked: [3]");
    }

    @Test
    void digestFromOtherCodeStopsNoNode() {
        hashes(7, 7);
        report(3, 1, 0x5eed_0000_0000L, 8, 8);
        assertThat(outvoted()).isEmpty();
    }

    @Test
    void raisedMountVersionDoesNotExcuseADifference() {
        hashes(7, 7);
        report(3, 1, 1, 8, 8);
        assertThat(outvoted()).containsExactly(THIRD);
    }

    @Test
    void lastCorrectNodeIsTheOnlySourceForARepair() {
        hashes(7, 8, 8);
        comparison.add(THIRD, new Reported(comparison.position, 1, Standing.SUSPENDED));
        assertThat(VOTERS)
                .filteredOn(node -> new Verdicts(comparison).of(node).allowsCopy())
                .containsExactly(PeerId.of(1));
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
        comparison.add(THIRD, new Reported(comparison.position, 1, Standing.SUSPENDED));
        assertThat(outvoted()).isEmpty();
        assertThat(new Verdicts(comparison).of(THIRD).endsSuspension()).isFalse();
    }

    @Test
    void failedDigestDoesNotClearADivergedNode() {
        hashes(7, 7);
        comparison.add(THIRD, new Reported(comparison.position, 1, Standing.SUSPENDED));
        assertThat(new Verdicts(comparison).of(THIRD).endsSuspension()).isFalse();
    }

    @Test
    void ignoresDigestOfAnotherPosition() {
        hashes(7, 7);
        comparison.add(THIRD, new Digest(Zxid.of(1, 9), 1, "sum", 1, 0, 8, 8, Zxid.NONE, Contents.UNSTATED));
        assertThat(outvoted()).isEmpty();
    }

    @Test
    void lastAgreementSkipsComparisonsThatASideMissed() {
        hashes(5, 5, 5);
        nextComparison();
        hashes(6, 6);
        nextComparison();
        hashes(7, 7, 8);
        assertThat(comparison.result(Set.of()).differences().get(0).lastAgreed())
                .isEqualTo(Zxid.of(1, 1));
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void newObserverWithoutTheDatabaseShowsAgreementOnlyAfterAScan(boolean scan) {
        PeerId self = PeerId.of(4);
        var members = new PeerMembers(new TreeSet<>(VOTERS), new TreeSet<>(), new TreeSet<>(Set.of(self)), 1);
        var ignored = (ReplicaEffects) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ReplicaEffects.class}, (_, _, _) -> null);
        var control = new ReplicaControl(self, StoredVerdict.NONE, 0, false, Map.of(), _ -> null, ignored, 0);
        Zxid at = Zxid.of(1, 1);
        control.caughtUp(true, members);
        control.applied(
                self,
                new CheckRecord.Compare(Zxid.NONE, scan ? ComparisonKind.FULL : ComparisonKind.DIGESTS),
                at,
                members,
                0);
        for (PeerId voter : VOTERS) {
            control.applied(voter, new Digest(at, 1, "sum", 1, 0, 7, 0, Zxid.NONE, Contents.ROWS), at, members, 0);
            control.applied(voter, new Reported(at, 1, Standing.SERVING), at, members, 0);
        }

        control.conclude(members);

        assertThat(control.latest() != null).isEqualTo(scan);
    }

    @Test
    void rowsThatDifferOnEveryVoterKeepNoNodeFromSendingACopy() {
        rows(0, 1, 2);
        assertThat(VOTERS).noneMatch(node -> comparison.rowsDiffer(node, true));
    }
}
