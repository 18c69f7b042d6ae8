package io.zab.protocol.peer;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.protocol.leader.Leading;
import io.zab.protocol.state.ApplyHealth;
import io.zab.protocol.state.Links;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.PeerRole;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Works out how far the other voting members are, for health checks and {@link LogRetention}. Safety does not depend on it. */
final class Replicas {
    private Replicas() {}

    /** Returns the last zxid that each other voting member of this peer's epoch is known to have stored. */
    static Map<PeerId, Zxid> stored(PeerContext context, PeerRole role) {
        Map<PeerId, Zxid> stored = new TreeMap<>();
        for (Links.Link link : context.links.listening()) {
            Zxid zxid = stored(link, context, role);
            if (zxid != null
                    && context.links.isConnectedBothWays(link, context.protocolNanos())
                    && context.membership().isVoter(link.peer, link.storage)
                    && !context.rollbackTracker.isRolledBack(link.peer, link.storage)) {
                stored.put(link.peer, zxid);
            }
        }
        return stored;
    }

    /** Returns the peers that each connected peer last reported hearing. A peer is absent until its first report. */
    static Map<PeerId, Set<PeerId>> heard(PeerContext context) {
        Map<PeerId, Set<PeerId>> heard = new TreeMap<>();
        for (Links.Link link : context.links.all()) {
            if (link.heardByRemote() != null) {
                heard.put(link.peer, Collections.unmodifiableSet(link.heardByRemote()));
            }
        }
        return heard;
    }

    static List<PeerId> blocked(PeerContext context) {
        List<PeerId> blocked = new ArrayList<>();
        for (Links.Link link : context.links.all()) {
            if (link.latest() != null && link.latest().own().priority() == ApplyHealth.BLOCKED) {
                blocked.add(link.peer);
            }
        }
        return blocked;
    }

    private static @Nullable Zxid stored(Links.Link link, PeerContext context, PeerRole role) {
        if (role instanceof Leading leading) {
            Leading.Progress follower = leading.progressOf(link.peer);
            return follower != null && follower.upToDate() ? follower.match() : null;
        }
        if (link.peer.equals(role.leader())) {
            return context.history.committed();
        }
        Message.Notify latest = link.latest();
        return latest != null && latest.state() == PeerState.FOLLOWING && latest.epoch() == role.epoch()
                ? latest.own().last()
                : null;
    }
}
