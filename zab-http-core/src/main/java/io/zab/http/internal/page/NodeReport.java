package io.zab.http.internal.page;

import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one node knows, as far as the page needs it. Most components are those of {@link NodeStatus}. Zxids are given as
 * {@link Zxid#value()}. Jackson adds a member for each getter, so the JSON also has their digits as strings.
 */
public record NodeReport(
        String cluster,
        int id,
        Role role,
        @Nullable Integer leader,
        long epoch,
        boolean ready,
        @Nullable String missing,
        @Nullable String storageProblem,
        long committed,
        long applied,
        List<Peer> peers,
        List<Step> steps,
        @Nullable Recipes recipes) {
    /** The path at which a node serves its report. */
    public static final String PATH = "/live/report";

    /** What the node knows about another node; see {@link NodeStatus.Peer}. */
    public record Peer(
            int id,
            boolean connected,
            @Nullable Long acknowledged,
            @Nullable String trouble) {
        public @Nullable String getAcknowledgedString() {
            return acknowledged == null ? null : acknowledged.toString();
        }

        static Peer of(NodeStatus.Peer peer) {
            Zxid acknowledged = peer.acknowledged();
            return new Peer(
                    peer.id().value(),
                    peer.connected(),
                    acknowledged == null ? null : acknowledged.value(),
                    peer.error());
        }
    }

    public String getCommittedString() {
        return Long.toString(committed);
    }

    public String getAppliedString() {
        return Long.toString(applied);
    }

    static NodeReport of(NodeStatus status, @Nullable String storageProblem, @Nullable Recipes recipes) {
        int id = status.id().value();
        PeerId leader = status.leader();
        return new NodeReport(
                status.cluster(),
                id,
                status.role(),
                leader == null ? null : leader.value(),
                status.epoch(),
                status.ready(),
                status.notReadyReason(),
                storageProblem,
                status.committedZxid().value(),
                status.appliedZxid().value(),
                status.peers().stream().map(Peer::of).toList(),
                status.failoverSteps().stream().map(step -> Step.of(id, step)).toList(),
                recipes);
    }

    /**
     * Parses the body of a response from {@link #PATH}.
     *
     * @throws IOException if it is not a report
     */
    public static NodeReport parse(byte[] json) throws IOException {
        return PageRoutes.Mapper.RECORDS.beanFrom(NodeReport.class, json);
    }
}
