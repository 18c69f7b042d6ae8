package io.zab.runtime.heap;

import static io.zab.heap.HeapEstimate.MIB;
import static io.zab.record.state.EntryCost.ENTRY_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.collect.PersistentMap;
import io.zab.heap.HeapEstimate;
import io.zab.heap.SharedHeap;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.control.Note;
import io.zab.record.state.Cell;
import io.zab.record.state.Key;
import io.zab.record.state.RecordState;
import io.zab.record.state.Table;
import io.zab.record.state.Tree;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Node 1 has a heap of 256 MiB, which holds 162 MiB. One of 128 MiB holds 66 MiB. */
class RecordLimitTest {
    private static final PeerId THREE = PeerId.of(3);

    private final List<Note> sent = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final HeapNotes notes = new HeapNotes((_, _, note) -> sent.add(note));
    private PeerMembers members = new PeerMembers(ids(1, 2, 3), ids(), ids(), 1);
    private final RecordLimit limit = new RecordLimit(PeerId.of(1), 256 * MIB, () -> members, notes, warnings::add);
    private RecordState state = RecordState.EMPTY;

    RecordLimitTest() {
        limit.add("shop", List.of("orders"), () -> state);
    }

    private record Recipes(long usedBytes, long capacityBytes, OptionalLong ofThree) implements SharedHeap.Neighbour {
        @Override
        public OptionalLong loggedCapacityBytes(PeerId voter) {
            return voter.equals(THREE) ? ofThree : OptionalLong.empty();
        }
    }

    private static SortedSet<PeerId> ids(int... ids) {
        return new TreeSet<>(Arrays.stream(ids).mapToObj(PeerId::of).toList());
    }

    private static RecordState stateOf(long mib, long paddingMib) {
        Table table = new Table(Tree.empty(), 1, 0, mib * MIB, paddingMib * MIB);
        return new RecordState(1, List.of(table), PersistentMap.empty(), RecordState.EMPTY.turns());
    }

    private void connectThree(long link, long heapMib, float scale) {
        notes.onLinkUp(THREE, link);
        notes.onNote(
                THREE, link, new Note.Heap(heapMib * MIB, HeapEstimate.capacityOf(heapMib * MIB), scale, ENTRY_BYTES));
        notes.onAbilities(THREE, link);
    }

    @Test
    void smallestVoterSetsTheLimitAndIsNamedInARefusal() {
        connectThree(1, 128, 1);
        state = stateOf(66, 0);

        assertThat(limit.capacity(null).freeBytes()).isZero();
        assertThat(limit.capacity(null).heapFull().apply(500))
                .hasMessage(
                        "Not applied: the update adds 500 bytes to the heap, and the records take 66.0 MiB of the 66.0 MiB that"
                                + " node 3's heap of 128 MiB holds. Delete entries, or restart that node with at least -Xmx192m");
    }

    @Test
    void observerLowersNothingUntilItIsToBecomeAVoter() {
        members = new PeerMembers(ids(1), ids(), ids(3), 1);
        connectThree(1, 128, 1);
        assertThat(limit.limitBytes()).isEqualTo(162 * MIB);

        members = new PeerMembers(ids(1), ids(1, 3), ids(), 1);
        assertThat(limit.limitBytes()).isEqualTo(66 * MIB);
    }

    @Test
    void smallObserverWritesUpToTheVotersLimitAndWarnsOfItsOwnHeap() {
        members = new PeerMembers(ids(3), ids(), ids(1), 1);
        assertThat(limit.limitBytes()).isEqualTo(Long.MAX_VALUE);

        connectThree(1, 1024, 1);
        state = stateOf(150, 0);
        limit.update(0);

        assertThat(limit.limitBytes()).isEqualTo(738 * MIB);
        assertThat(warnings).singleElement().asString().contains("node 1's heap of 256 MiB");
    }

    @Test
    void voterThatIsDownLimitsTheRecordsUntilItIsRemoved() {
        connectThree(1, 128, 1);
        notes.onLinkDown(THREE, members);
        assertThat(limit.limitBytes()).isEqualTo(66 * MIB);

        members = new PeerMembers(ids(1, 2), ids(), ids(), 1);
        assertThat(limit.limitBytes()).isEqualTo(162 * MIB);
    }

    @Test
    void voterThatReturnsWithALargerHeapRaisesTheLimit() {
        connectThree(1, 128, 1);
        notes.onLinkDown(THREE, members);
        connectThree(2, 1024, 1);

        assertThat(limit.limitBytes()).isEqualTo(162 * MIB);
    }

    @Test
    void voterThatReturnsWithAnOlderReleaseCountsOnlyWithItsLoggedHeap() {
        connectThree(1, 128, 1);
        notes.onLinkDown(THREE, members);
        notes.onLinkUp(THREE, 2);
        notes.onAbilities(THREE, 2);
        assertThat(limit.limitBytes()).isEqualTo(162 * MIB);

        limit.shareWith(new Recipes(0, 162 * MIB, OptionalLong.of(90 * MIB)));
        assertThat(limit.limitBytes()).isEqualTo(90 * MIB);
    }

    @Test
    void voterOfAReleaseWithLargerEntriesHoldsFewerUntilItIsUpgraded() {
        Tree entries = Tree.empty().put(new Key(new byte[4]), new Cell(1, new byte[4]));
        state = new RecordState(1, List.of(new Table(entries, 1, 0, 64, 0)), PersistentMap.empty(), state.turns());
        notes.onLinkUp(THREE, 1);
        notes.onNote(THREE, 1, new Note.Heap(128 * MIB, 66 * MIB, 1, ENTRY_BYTES + 64));
        assertThat(limit.limitBytes()).isEqualTo(33 * MIB);

        notes.onLinkDown(THREE, members);
        assertThat(limit.limitBytes()).isEqualTo(33 * MIB);

        connectThree(2, 128, 1);
        assertThat(limit.limitBytes()).isEqualTo(66 * MIB);
    }

    @Test
    void recipesAndOtherRecordsUseTheSameHeap() {
        connectThree(1, 128, 1);
        limit.shareWith(new Recipes(20 * MIB, 162 * MIB, OptionalLong.empty()));
        limit.add("archive", List.of("documents"), () -> stateOf(30, 0));
        state = stateOf(10, 0);

        assertThat(limit.capacity(null).freeBytes()).isEqualTo(6 * MIB);
        assertThat(limit.capacity(null).heapFull().apply(1)).hasMessageContaining("beside the recipes' 20.0 MiB");
    }

    @Test
    void paddingOfAVotersCollectorCountsOnlyWhileThatVoterReportsIt() {
        connectThree(1, 128, 2);
        assertThat(limit.limitBytes()).isEqualTo(33 * MIB);

        notes.onLinkDown(THREE, members);
        assertThat(limit.limitBytes()).isEqualTo(66 * MIB);
    }

    @Test
    void ownHeapIsSentOnEachLinkAndAgainOnlyIfItsPaddingHasChanged() {
        limit.update(0);
        notes.onLinkUp(THREE, 1);
        for (RecordState next : List.of(stateOf(1, 1), stateOf(20, 0), stateOf(20, 20), stateOf(30, 30))) {
            state = next;
            limit.update(0);
        }

        assertThat(sent)
                .containsExactly(
                        new Note.Heap(256 * MIB, 162 * MIB, 1, ENTRY_BYTES),
                        new Note.Heap(256 * MIB, 162 * MIB, 2, ENTRY_BYTES));
        assertThat(limit.limitBytes()).isEqualTo(81 * MIB);
    }

    @Test
    void warnsAboveFourFifthsEveryTenMinutesAndAfterARecovery() {
        connectThree(1, 128, 1);
        long later = TimeUnit.MINUTES.toNanos(10);

        assertThat(warningsAt(52, 0)).isZero();
        assertThat(warningsAt(53, 0)).isOne();
        assertThat(warningsAt(60, later - 1)).isOne();
        assertThat(warningsAt(60, later)).isEqualTo(2);
        assertThat(warningsAt(10, later)).isEqualTo(2);
        assertThat(warningsAt(53, later)).isEqualTo(3);
    }

    private int warningsAt(long mib, long nanos) {
        state = stateOf(mib, 0);
        limit.update(nanos);
        return warnings.size();
    }
}
