package io.zab.testkit;

import static io.zab.testkit.IndexedSeats.checkInCluster;
import static io.zab.testkit.IndexedSeats.checkInSimulator;
import static io.zab.testkit.IndexedSeats.difference;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vavr.collection.HashSet;
import io.vavr.collection.Vector;
import io.zab.testkit.CollectionKinds.Kind;
import io.zab.testkit.IndexedSeats.Restore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("integration")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LibraryCollectionsTest {
    private static final String UNORDERED = "io.zab.testkit.CollectionKinds#unordered";
    private static final String SEQUENCES = "io.zab.testkit.CollectionKinds#sequences";
    private static final String COUNTED = "io.zab.testkit.CollectionKinds#counted";

    @ParameterizedTest
    @MethodSource({UNORDERED, SEQUENCES, COUNTED})
    void acceptsCorrectRestore(Kind kind) {
        assertThat(difference(kind.indexer(), Restore.SAME)).isNull();
    }

    @ParameterizedTest
    @MethodSource({UNORDERED, COUNTED})
    void acceptsAnotherInsertionOrder(Kind kind) {
        assertThat(difference(kind.indexer(), Restore.REVERSED)).isNull();
    }

    @ParameterizedTest
    @MethodSource({UNORDERED, SEQUENCES, COUNTED})
    void reportsLostElements(Kind kind) {
        assertThat(difference(kind.indexer(), Restore.LOSES_ALL)).startsWith("this.index");
        assertThat(difference(kind.indexer(), Restore.LOSES_ONE)).startsWith("this.index");
    }

    @ParameterizedTest
    @MethodSource({UNORDERED, SEQUENCES})
    void reportsChangedElement(Kind kind) {
        assertThat(difference(kind.indexer(), Restore.CHANGES_ONE)).startsWith("this.index");
    }

    @ParameterizedTest
    @MethodSource(SEQUENCES)
    void reportsReversedSequence(Kind kind) {
        assertThat(difference(kind.indexer(), Restore.REVERSED)).startsWith("this.index");
    }

    @ParameterizedTest
    @MethodSource("io.zab.testkit.CollectionKinds#harmless")
    void acceptsCachesAndEndlessIterables(Kind kind) {
        assertThat(difference(kind.indexer(), Restore.LOSES_ALL)).isNull();
    }

    @Test
    void reportsLargeCollectionThatIsNullAfterRestore() {
        assertThat(difference(
                        all -> all.isEmpty() ? null : Vector.range(0, 60_000).map(CollectionKinds.Seat::new),
                        Restore.LOSES_ALL))
                .startsWith("this.index");
    }

    @Test
    void clusterAndSimulatorRejectOnlyTheLosingRestore() {
        checkInCluster(HashSet::ofAll, Restore.REVERSED);
        checkInSimulator(HashSet::ofAll, Restore.REVERSED);
        assertThatThrownBy(() -> checkInCluster(HashSet::ofAll, Restore.LOSES_ALL))
                .hasMessageContaining("this.index.size()");
        assertThatThrownBy(() -> checkInSimulator(HashSet::ofAll, Restore.LOSES_ALL))
                .hasMessageContaining("this.index.size()");
    }
}
