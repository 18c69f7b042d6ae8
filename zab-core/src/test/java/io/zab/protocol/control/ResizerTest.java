package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.ChangeOutcome.Cause;
import io.zab.protocol.PeerMembers;
import io.zab.runtime.resize.EditPolicy;
import io.zab.runtime.resize.ListFile;
import io.zab.runtime.support.NodeLog;
import io.zab.storage.Disk;
import io.zab.storage.DiskFile;
import io.zab.storage.disk.InMemoryDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drives node 1 of a cluster through restarts. */
class ResizerTest extends IgnoredEffects {
    private static final SortedSet<PeerId> THREE = ids(1, 2, 3);
    private static final SortedSet<PeerId> FIVE = ids(1, 2, 3, 4, 5);

    private final Disk disk = new InMemoryDisk();
    private final ListFile file = new ListFile(disk, new NodeLog("test", PeerId.of(1)));
    private final List<VoterChange> requests = new ArrayList<>();
    private final List<byte[]> notes = new ArrayList<>();
    private Consumer<ChangeOutcome> answer;
    private EditPolicy policy = EditPolicy.FOLLOW;
    private NoteLinks links;
    private Resizer resizer;
    private long now;

    @Test
    void staysReadyAndWaitsUntilEveryListedNodeHasTheList() {
        editFiveToThree();
        link(3, FIVE, false);
        run(FIVE, 20);
        links.remove(PeerId.of(3));
        run(FIVE, 20);
        assertThat(requests).isEmpty();
        assertThat(resizer.problem()).isNull();

        link(3, THREE, true);
        run(FIVE, 2);
        assertThat(requests).containsExactly(VoterChange.create().remove(4, 5));
    }

    @Test
    void editSurvivesARestartAndOneReplacedDisk() {
        editFiveToThree();
        start(THREE, FIVE);
        link(3, THREE, false);
        run(FIVE, 1);
        assertThat(requests).hasSize(1);
    }

    @Test
    void editOfAMinorityChangesNothingAndFailsReadiness() {
        editFiveToThree();
        link(3, THREE, false);
        resizer.onNote(PeerId.of(2), 2, new Note.ListEdit(false));
        run(FIVE, 20);
        assertThat(requests).isEmpty();
        assertThat(resizer.problem()).contains("Request the voter change yourself");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 6, 7, 8, 9})
    void editIsFollowedUnlessItShrinksThreeOrMoreVotersToHalfOrFewer(int size) {
        SortedSet<PeerId> voters = ids(IntStream.rangeClosed(1, size).toArray());
        for (int kept = 1; kept < size; kept++) {
            requests.clear();
            notes.clear();
            start(voters, voters);
            start(ids(IntStream.rangeClosed(1, kept).toArray()), voters);
            run(voters, 20);

            if (size == 2 || kept > size - kept) {
                assertThat(requests).hasSize(1);
                assertThat(resizer.problem()).isNull();
            } else {
                assertThat(requests).isEmpty();
                assertThat(notes).isEmpty();
                assertThat(resizer.problem()).contains("half or fewer", "zab members --remove " + (kept + 1) + ",");
            }
        }
    }

    @Test
    void shortListIsReadyOnceTheOperatorHasRemovedTheOthers() {
        start(THREE, THREE);
        start(ids(1), THREE);
        run(THREE, 1);
        assertThat(resizer.problem()).contains("lists [1]", "zab members --remove 2,3");

        run(ids(1), 1);
        assertThat(resizer.problem()).isNull();
        assertThat(requests).isEmpty();
    }

    @Test
    void shortListIsForgottenOnceItIsCorrected() {
        start(THREE, THREE);
        start(ids(1), THREE);
        run(THREE, 1);
        assertListAsksForNothing(THREE, THREE);
    }

    @Test
    void removalThatTheLastReleaseRecordedAsksForNothing() {
        file.store(new ListHistory.Stored("[1, 2, 3]", "[1, 2, 3]", "[2]"));
        assertListAsksForNothing(THREE, ids(2));
    }

    @Test
    void unchangedOrRevertedListUndoesNoVoterChange() {
        start(THREE, ids());
        assertListAsksForNothing(THREE, FIVE);
        start(ids(1, 2), FIVE);
        assertListAsksForNothing(THREE, FIVE);
    }

    @Test
    void completedEditIsWithdrawnAndNeverRepeated() {
        editFiveToThree();
        run(FIVE, 1);
        run(THREE, 1);
        assertThat(notes).map(HexFormat.of()::formatHex).containsExactly("2001", "2001", "2000", "2000");
        requests.clear();
        assertListAsksForNothing(THREE, FIVE);
    }

    @Test
    void voterChangeAfterAnEditSupersedesIt() {
        editFiveToThree();
        assertListAsksForNothing(THREE, ids(1, 2, 3, 4));
    }

    @Test
    void emptyDirectoryAndEditsWhileTheOptionWasOffAreNoEdit() {
        start(FIVE, ids());
        start(THREE, ids());
        assertListAsksForNothing(THREE, FIVE);
        policy = EditPolicy.IGNORE;
        start(FIVE, THREE);
        policy = EditPolicy.FOLLOW;
        assertListAsksForNothing(FIVE, THREE);
    }

    @Test
    void listOfUnknownAgeChangesNothingAndIsUnreadyWhileOmittedVotersAreGone() throws IOException {
        start(THREE, FIVE);
        try (DiskFile corrupt = disk.open(ListFile.NAME, true)) {
            corrupt.setSize(20);
        }
        start(THREE, FIVE);
        run(FIVE, 1);
        assertThat(resizer.problem()).contains("still counts [4, 5]");
        link(4, FIVE, false);
        link(5, FIVE, false);
        run(FIVE, 1);
        assertThat(resizer.problem()).isNull();
        assertThat(requests).isEmpty();
    }

    @Test
    void editThatOmitsVotersOnlyFailsReadinessWithoutTheOption() {
        policy = EditPolicy.REPORT;
        editFiveToThree();
        run(FIVE, 1);
        assertThat(resizer.problem()).contains("still counts [4, 5]");
        assertThat(requests).isEmpty();
        assertThat(notes).isEmpty();
    }

    @Test
    void refusedChangeFailsReadinessButAWaitingOneDoesNot() {
        editFiveToThree();
        refuseRepeatedlyAfter(1, Cause.EXPIRED);
        assertThat(resizer.problem()).isNull();
        refuseRepeatedlyAfter(6, Cause.REFUSED);
        assertThat(resizer.problem()).contains("the remedy");
    }

    @Test
    void nodeWithoutAnOldMajorityNamesTheNodesToStart() {
        start(FIVE, ids());
        start(ids(1, 2), FIVE);
        PeerMembers members = new PeerMembers(FIVE, ids(), ids(), 2);
        resizer.update(members, false, 0);
        assertThat(resizer.problem()).isNull();
        resizer.update(members, false, 60_000_000_000L);
        assertThat(resizer.problem()).contains("no majority without [3, 4, 5]");
        assertThat(requests).isEmpty();
    }

    private void refuseRepeatedlyAfter(int seconds, Cause cause) {
        for (int i = 0; i < 10; i++) {
            run(FIVE, seconds);
            answer.accept(new ChangeOutcome.NotApplied("the remedy", ChangeOutcome.Redirect.NONE, cause));
        }
    }

    private void assertListAsksForNothing(SortedSet<PeerId> listed, SortedSet<PeerId> voters) {
        start(listed, voters);
        run(voters, 20);
        assertThat(requests).isEmpty();
        assertThat(resizer.problem()).isNull();
    }

    private void editFiveToThree() {
        start(FIVE, ids());
        start(THREE, FIVE);
    }

    /** The other listed nodes connect with the same list, and report an edit. */
    private void start(SortedSet<PeerId> listed, SortedSet<PeerId> voters) {
        links = new NoteLinks(this);
        resizer = new Resizer(
                new ControlSettings(PeerId.of(1), listed, policy == EditPolicy.FOLLOW, 2, List.of(), 0, 0, null, 0),
                file.open(policy, listed, voters, false),
                links,
                this);
        listed.stream().skip(1).forEach(peer -> link(peer.value(), listed, true));
    }

    private void link(int id, SortedSet<PeerId> listed, boolean edited) {
        links.add(PeerId.of(id), id, listed);
        if (edited) {
            resizer.onNote(PeerId.of(id), id, new Note.ListEdit(true));
        }
    }

    private void run(SortedSet<PeerId> voters, int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += 1_000_000_000L;
            resizer.update(new PeerMembers(voters, ids(), ids(), 2), true, now);
        }
    }

    static SortedSet<PeerId> ids(int... ids) {
        return new TreeSet<>(IntStream.of(ids).mapToObj(PeerId::of).toList());
    }

    @Override
    public boolean send(PeerId to, long link, Note note) {
        return notes.add(note.encode());
    }

    @Override
    public void storeList(ListHistory.Stored list) {
        file.store(list);
    }

    @Override
    public void requestChange(VoterChange change, long deadlineNanos, Consumer<ChangeOutcome> answer) {
        requests.add(change);
        this.answer = answer;
    }
}
