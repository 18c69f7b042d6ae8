package io.zab.http.internal.page;

import io.zab.Members;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.http.internal.page.PageState.Lag;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The voters and observers that the page shows; see {@link Members}.
 *
 * @param voters the voters after the last completed change
 * @param pendingVoters all new voters during a change; otherwise empty
 * @param observers the observers that are connected to the reporting node, and that node if it is one
 * @param level the feature level
 * @param spare in the demo, the id that the next observer gets; null if none can be added now
 * @param clusterId the cluster id, or null if it is not known
 */
public record MemberReport(
        List<Integer> voters,
        List<Integer> pendingVoters,
        List<Observer> observers,
        int level,
        @Nullable Integer spare,
        @Nullable String clusterId) {
    /** The path at which a node or the demo serves the report. */
    public static final String PATH = "/live/members";

    /** An observer. Only the leader knows its lag. */
    public record Observer(int id, @Nullable Lag lag) {}

    static MemberReport of(ZabNode node) {
        long committed = node.status().committedZxid().value();
        Map<PeerId, Lag> lags = new HashMap<>();
        for (NodeStatus.Peer observer : node.admin().observerProgress()) {
            Zxid acknowledged = observer.acknowledged();
            if (acknowledged != null) {
                lags.put(observer.id(), Lag.between(acknowledged.value(), committed));
            }
        }
        Members members = node.admin().members();
        return new MemberReport(
                values(members.voters()),
                values(members.pendingVoters()),
                members.observers().stream()
                        .map(id -> new Observer(id.value(), lags.get(id)))
                        .toList(),
                members.level(),
                null,
                node.admin().clusterId());
    }

    private static List<Integer> values(Collection<PeerId> ids) {
        return ids.stream().map(PeerId::value).toList();
    }

    /** Returns whether the node votes now or is being made a voter. */
    public boolean votes(int id) {
        return voters.contains(id) || pendingVoters.contains(id);
    }

    /**
     * Parses the body of a response from {@link #PATH}.
     *
     * @throws IOException if it is not a report
     */
    public static MemberReport parse(byte[] json) throws IOException {
        return PageRoutes.Mapper.RECORDS.beanFrom(MemberReport.class, json);
    }
}
