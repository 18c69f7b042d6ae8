package io.zab.runtime.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.FailoverStep;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import io.zab.runtime.admission.Permits;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how a leader's status reports a peer that it rejected, and which failover steps it keeps. */
class StatusBoardTest {
    private static final PeerId OTHER = PeerId.of(2);
    private final StatusBoard board =
            new StatusBoard("test", PeerId.of(1), new Permits(1, 1), null, is(Role.LEADING, null));

    private static PeerStatus is(Role role, @Nullable Zxid acknowledged) {
        return new PeerStatus(
                role,
                null,
                1,
                false,
                1,
                Zxid.NONE,
                Zxid.NONE,
                Zxid.NONE,
                Zxid.NONE,
                false,
                true,
                true,
                null,
                0,
                0,
                List.of(new PeerStatus.Other(OTHER, true, 0, acknowledged, true, false, -1)),
                "leads",
                PeerMembers.UNKNOWN);
    }

    private void refuse(Message.Rejection reason) {
        board.peerErrors().recordRejection(OTHER, reason, "of this and that");
    }

    private void publish(Role role, @Nullable Zxid acknowledged) {
        board.publish(is(role, acknowledged), 0);
    }

    private NodeStatus status() {
        return board.status(0, new DiskMeasurement(Long.MAX_VALUE, false, null));
    }

    private NodeStatus.Peer other() {
        return status().peers().get(0);
    }

    private void step(FailoverStep.Kind kind, int peer) {
        board.add(new FailoverStep(Instant.EPOCH, 0, kind, PeerId.of(peer), 1, Zxid.NONE, ""));
    }

    @Test
    void joiningObserversDoNotEvictTheStepsOfTheElection() {
        step(FailoverStep.Kind.SYNCHRONISING, OTHER.value());
        step(FailoverStep.Kind.ESTABLISHED, 1);
        for (int observer = 100; observer < 300; observer++) {
            step(FailoverStep.Kind.SYNCHRONISING, observer);
        }
        List<FailoverStep> steps = status().failoverSteps();
        assertThat(steps).hasSize(128);
        assertThat(steps.get(0).peer()).isEqualTo(OTHER);
        assertThat(steps.get(1).kind()).isEqualTo(FailoverStep.Kind.ESTABLISHED);
        assertThat(steps.get(127).peer()).isEqualTo(PeerId.of(299));
    }

    @Test
    void rejectionIsReportedUntilPeerHasSession() {
        refuse(Message.Rejection.FOREIGN_HISTORY);
        publish(Role.LEADING, null);
        assertThat(other().error()).isEqualTo("rejected: of this and that");
        assertThat(other().voter()).isTrue();
        assertThat(board.notReadyReason()).isEqualTo("leads; peer 2: rejected: of this and that");

        publish(Role.LEADING, Zxid.of(1, 1));
        assertThat(other().error()).isNull();
        publish(Role.LEADING, null);
        assertThat(other().error()).isNull();
    }

    @Test
    void rejectionAndLinkFailureAreBothReported() {
        refuse(Message.Rejection.FOREIGN_HISTORY);
        board.peerErrors().recordLinkDown(OTHER, "the link broke");
        assertThat(other().error()).isEqualTo("rejected: of this and that; the link broke");

        board.peerErrors().recordLinkUp(OTHER);
        assertThat(other().error()).as("a link alone is not a session").isEqualTo("rejected: of this and that");
    }

    /** For example, a process of another cluster may be configured with this cluster's addresses. */
    @Test
    void errorFromImpostorIsNotAttributedToConnectedPeer() {
        board.peerErrors().recordLinkUp(OTHER);
        board.peerErrors().recordUnreachable(OTHER, "another cluster");
        assertThat(other().error()).isNull();

        board.peerErrors().recordLinkDown(OTHER, "the link broke");
        board.peerErrors().recordUnreachable(OTHER, "connection refused");
        assertThat(other().error()).isEqualTo("connection refused");
    }

    @Test
    void rolledBackPeerIsReportedAsNonVoting() {
        refuse(Message.Rejection.ROLLED_BACK);
        publish(Role.LEADING, null);
        assertThat(other().voter()).isFalse();

        publish(Role.LEADING, Zxid.of(1, 1));
        assertThat(other().voter()).isTrue();
    }

    @Test
    void rejectionsAreClearedWhenLeadershipEnds() {
        refuse(Message.Rejection.ROLLED_BACK);
        publish(Role.LOOKING, null);
        assertThat(other().error()).isNull();
        assertThat(other().voter()).isTrue();
    }
}
