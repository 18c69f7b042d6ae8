package io.zab.protocol.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.StoreOp;
import io.zab.message.SyncPlan;
import io.zab.protocol.DriverSettings;
import io.zab.protocol.OnePeer;
import io.zab.protocol.history.HistoryTest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A peer with a database takes its second checkpoint while the other voters are absent (rule D6). */
class LogRetentionTest {
    private static final long LOG_BYTES = 1000;
    private static final Zxid FIRST = Zxid.of(1, 10);
    private static final Zxid SECOND = Zxid.of(1, 20);

    private final OnePeer one = new OnePeer(
            1,
            3,
            OnePeer.formed(1, 3, OnePeer.promise(1, 2), "1:50"),
            1,
            new DriverSettings(
                    /* groupsCommits= */ false,
                    () -> Zxid.NONE,
                    () -> 0,
                    new DriverSettings.Database(LOG_BYTES, () -> this.databaseBytes),
                    /* stopsIfOrphaned= */ false));
    private long databaseBytes = LOG_BYTES - 1;

    @BeforeEach
    void takeFirstCheckpoint() {
        one.peer.snapshotWritten(FIRST);
        one.round(1);
    }

    @Test
    void peerPurgesALogThatIsLargerThanTheDatabase() {
        one.peer.snapshotWritten(SECOND);

        assertThat(one.ops).endsWith(new StoreOp.PublishSnapshot(SECOND, FIRST));
    }

    @Test
    void checkpointThatFindsALargerDatabaseKeepsTheLog() {
        databaseBytes = LOG_BYTES;

        one.peer.snapshotWritten(SECOND);

        assertThat(one.ops).endsWith(new StoreOp.PublishSnapshot(SECOND, Zxid.NONE));
    }

    @Test
    void receivedSnapshotCancelsTheDeferredPurge() {
        databaseBytes = LOG_BYTES;
        one.peer.snapshotWritten(SECOND);
        long session = one.followingIn(3, 4);
        one.ops.clear();

        one.receive(3, new Message.Sync(session, 4, new SyncPlan.Snap(), HistoryTest.header("4:7", 3)));
        one.receive(3, new Message.SnapshotChunk(session, 4, Zxid.of(4, 7), 0, OnePeer.bytes("abc"), true));
        one.durable().round(1);

        assertThat(one.ops).isNotEmpty().doesNotHaveAnyElementsOfTypes(StoreOp.PublishSnapshot.class);
    }

    @Test
    void peerPurgesTheKeptLogOnceItIsNoLongerWorthKeeping() {
        databaseBytes = LOG_BYTES;
        one.peer.snapshotWritten(SECOND);

        databaseBytes = 0;
        one.round(1);

        assertThat(one.ops).endsWith(new StoreOp.PublishSnapshot(SECOND, FIRST));
    }
}
