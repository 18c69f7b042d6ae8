package io.zab.protocol.state;

import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.OnePeer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Restoring a large state takes minutes. Meanwhile a peer keeps its log and acknowledges, but should not lead. */
class RestoringTest {
    private static final Zxid SNAPSHOT = Zxid.of(1, 4);

    private final SnapshotHeader header;
    private final OnePeer peer;

    RestoringTest() {
        Recovered found = formed(2, 3, promise(1, 3), "1:9");
        header = new SnapshotHeader(
                SNAPSHOT, found.range().ends().cutAfter(SNAPSHOT), found.configurations(), List.of());
        peer = new OnePeer(
                2, 3, new Recovered(found.storage(), found.promise(), header, found.range(), found.configurations()));
    }

    private int priority() {
        List<Message.Notify> sent = peer.sent(Message.Notify.class);
        return sent.get(sent.size() - 1).own().priority();
    }

    @Test
    void announcesLowestPriorityWhileRestoring() {
        peer.linkUp(1).round(1);
        assertThat(priority()).isEqualTo(ApplyHealth.BLOCKED);

        peer.peer.restored(SNAPSHOT, null);
        peer.linkUp(3).round(1);

        assertThat(priority()).isZero();
    }

    @Test
    void nothingIsAppliedBeforeTheSnapshotIsRestored() {
        assertThat(peer.restores).containsExactly(header);
        peer.linkUp(1).receive(1, peer.notifyWithCommit(1, "1:9", "1:9")).round(1);
        assertThat(peer.reads).as("the log is not read yet").isEmpty();

        peer.peer.restored(SNAPSHOT, null);
        peer.round(1);

        assertThat(peer.reads)
                .as("the records after the snapshot are read from the log")
                .hasSize(1);
    }
}
