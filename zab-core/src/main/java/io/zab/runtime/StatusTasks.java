package io.zab.runtime;

import io.zab.PeerId;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.control.Control;
import io.zab.protocol.peer.Peer;
import io.zab.runtime.compare.FailureChecks;
import io.zab.runtime.heap.RecordLimit;
import io.zab.runtime.layout.LayoutGuard;
import io.zab.runtime.status.StatusBoard;
import io.zab.transport.Endpoint;
import java.util.function.Consumer;

/**
 * The part of a {@link ProtocolThread} round that runs only when {@link StatusPublisher} has built a new status. It advances
 * the checks and watches, and reports the database's health to the peer. The board still holds the previous status.
 */
record StatusTasks(
        Peer peer,
        Control control,
        LayoutGuard layouts,
        RecordLimit recordLimit,
        StateMachines machines,
        FailureChecks failures,
        MembershipLog membership,
        ClusterIdWatch clusterIdWatch,
        PayloadLimitWatch payloadLimit,
        Endpoint endpoint,
        StatusBoard board)
        implements Consumer<PeerStatus> {
    @Override
    public void accept(PeerStatus next) {
        control.afterRound(next);
        PeerId leader = next.leader();
        board.publishFileLosses(control.nodesWithLostFiles(), leader != null && control.losesWrites(leader));
        layouts.checkFirstLeader(next);
        recordLimit.update(System.nanoTime());
        machines.checks().advance(next, System.nanoTime());
        machines.answers().advance(System.nanoTime());
        failures.advance();
        membership.update(board.peer(), next);
        clusterIdWatch.update(peer, next, endpoint);
        payloadLimit.update(peer, next, System.nanoTime());
        if (machines.exports() != null) {
            boolean rowsDiffer = machines.checks().rowsDiffer();
            peer.setRowsDiffer(rowsDiffer);
            peer.exportBlocked(machines.exports().check(rowsDiffer, System.nanoTime()));
        }
    }
}
