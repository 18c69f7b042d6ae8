package io.zab.protocol.state;

import static io.zab.protocol.OnePeer.storage;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Ends;
import io.zab.message.FormationId;
import io.zab.message.Place;
import io.zab.message.Sighting;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What a process remembers about other peers' directories. */
class RollbackTrackerTest {
    private static final PeerId PEER = PeerId.of(2);
    private static final int BOUND = 1;
    private final RollbackTracker rollbackTracker = new RollbackTracker((_, storage) -> storage.equals(storage(BOUND)));

    private boolean misses(int directory, long promise, String end) {
        return rollbackTracker.missingIn(PEER, storage(directory), promise, Zxid.parse(end)) != null;
    }

    @Test
    void tracksDirectoriesOfOnePeerSeparately() {
        rollbackTracker.recordAcceptedEpoch(PEER, storage(2), 5);
        assertThat(misses(2, 4, "4:9")).isTrue();
        assertThat(misses(22, 0, "0:0")).as("a new empty directory").isFalse();
    }

    @Test
    void recordsLogEndOnlyInAcceptedEpoch() {
        rollbackTracker.recordState(PEER, storage(2), 5, Zxid.parse("4:9"));
        assertThat(misses(2, 5, "4:3"))
                .as("the leader of epoch 5 may have truncated it")
                .isFalse();
        rollbackTracker.recordState(PEER, storage(2), 5, Zxid.parse("5:9"));
        assertThat(misses(2, 5, "5:8")).isTrue();
    }

    @Test
    void mergesReportsWithOwnObservations() {
        rollbackTracker.recordAcknowledged(PEER, storage(2), 5, Zxid.parse("5:9"));
        rollbackTracker.recordReport(Sighting.none(PEER, storage(2)).promised(7));
        assertThat(rollbackTracker.all())
                .containsExactly(Sighting.none(PEER, storage(2))
                        .holding(5, Zxid.parse("5:9"))
                        .promised(7));
    }

    @Test
    void evictsOldestUnregisteredDirectories() {
        // Regression, found by the simulator: reports about old directories evicted the observation of the registered
        // one.
        for (int directory = BOUND; directory <= 20; directory++) {
            rollbackTracker.recordAcceptedEpoch(PEER, storage(directory), 5);
        }
        assertThat(rollbackTracker.all()).hasSize(9);
        assertThat(misses(BOUND, 4, "0:0")).isTrue();
        assertThat(misses(12, 4, "0:0")).isFalse();
        assertThat(misses(13, 4, "0:0")).isTrue();
    }

    @Test
    void repeatedAndEmptyReportsEvictNothing() {
        for (int directory = 2; directory <= 8; directory++) {
            rollbackTracker.recordReport(Sighting.none(PEER, storage(directory)).promised(5));
        }
        rollbackTracker.recordAcceptedEpoch(PEER, storage(9), 7);
        for (int again = 0; again < 3; again++) {
            for (int directory = 2; directory <= 8; directory++) {
                rollbackTracker.recordReport(
                        Sighting.none(PEER, storage(directory)).promised(5));
            }
            for (int directory = 10; directory <= 20; directory++) {
                rollbackTracker.recordReport(Sighting.none(PEER, storage(directory)));
                rollbackTracker.recordState(PEER, storage(directory), 0, Zxid.NONE);
            }
        }
        rollbackTracker.recordAcceptedEpoch(PEER, storage(21), 8);
        assertThat(misses(9, 6, "0:0")).as("observed directly").isTrue();
        assertThat(misses(2, 4, "0:0"))
                .as("only reported, with no new information since")
                .isFalse();
        assertThat(rollbackTracker.all()).hasSize(8);
    }

    @Test
    void evictsReportsBeforeOwnObservations() {
        rollbackTracker.recordAcceptedEpoch(PEER, storage(2), 5);
        for (int directory = 3; directory <= 20; directory++) {
            rollbackTracker.recordReport(Sighting.none(PEER, storage(directory)).promised(5));
        }
        assertThat(misses(2, 4, "0:0")).isTrue();
    }

    @Test
    void directoriesWithoutAcceptedEpochEvictNoReports() {
        rollbackTracker.recordReport(Sighting.none(PEER, storage(2)).promised(5));
        for (int directory = 3; directory <= 20; directory++) {
            rollbackTracker.recordState(PEER, storage(directory), 0, Zxid.NONE);
        }
        assertThat(misses(2, 4, "0:0")).isTrue();
    }

    @Test
    void remembersDetectedRollback() {
        rollbackTracker.recordAcceptedEpoch(PEER, storage(2), 5);
        assertThat(rollbackTracker.isRolledBack(PEER, storage(2))).isFalse();
        rollbackTracker.markRolledBack(PEER, storage(2));
        assertThat(rollbackTracker.isRolledBack(PEER, storage(2))).isTrue();
        assertThat(misses(2, 9, "9:9")).isTrue();
        assertThat(rollbackTracker.isRolledBack(PEER, storage(22))).isFalse();
    }

    @Test
    void tracksCommitsPerClusterIdentity() {
        RollbackTracker rollbackTracker = new RollbackTracker((_, _) -> true);
        FormationId one = new FormationId(new UUID(1, 1));
        FormationId other = new FormationId(new UUID(2, 2));
        rollbackTracker.recordCommit(one, Ends.place("1:9"));
        rollbackTracker.recordCommit(one, Ends.place("1:7"));
        assertThat(rollbackTracker.reportedCommit(one)).isEqualTo(Ends.place("1:9"));
        assertThat(rollbackTracker.reportedCommit(other)).isEqualTo(Place.NONE);
        assertThat(rollbackTracker.reportedCommit(null)).isEqualTo(Place.NONE);
        rollbackTracker.recordCommit(null, Ends.place("2:0"));
        assertThat(rollbackTracker.reportedCommit(one)).isEqualTo(Ends.place("1:9"));
        rollbackTracker.recordCommit(other, Ends.place("1:2"));
        assertThat(rollbackTracker.reportedCommit(one)).isEqualTo(Ends.place("1:9"));
        assertThat(rollbackTracker.reportedCommit(other)).isEqualTo(Ends.place("1:2"));
    }
}
