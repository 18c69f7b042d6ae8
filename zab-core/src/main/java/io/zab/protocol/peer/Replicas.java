package io.zab.protocol.peer;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.protocol.LeftBehind;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.leader.Leading;
import io.zab.protocol.state.ApplyHealth;
import io.zab.protocol.state.Links;
import io.zab.protocol.state.MembersView;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.PeerRole;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports on the other peers, for the status, the health checks and {@link LogRetention}. It changes nothing, and safety does not
 * depend on it. Use it on the thread that drives the peer.
 */
public final class Replicas {
    private final PeerContext context;
    private final Supplier<PeerRole> role;

    Replicas(PeerContext context, Supplier<PeerRole> role) {
        this.context = context;
        this.role = role;
    }

    /** Returns the last zxid that each other voting member of this peer's epoch is known to have stored. */
    public Map<PeerId, Zxid> stored() {
        return stored(context, role.get());
    }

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
    public Map<PeerId, Set<PeerId>> heard() {
        Map<PeerId, Set<PeerId>> heard = new TreeMap<>();
        for (Links.Link link : context.links.all()) {
            if (link.heardByRemote() != null) {
                heard.put(link.peer, Collections.unmodifiableSet(link.heardByRemote()));
            }
        }
        return heard;
    }

    /** Returns the connected peers whose state machines are stalled, restoring or out of service. */
    public List<PeerId> blocked() {
        List<PeerId> blocked = new ArrayList<>();
        for (Links.Link link : context.links.all()) {
            if (link.latest() != null && link.latest().own().priority() == ApplyHealth.BLOCKED) {
                blocked.add(link.peer);
            }
        }
        return blocked;
    }

    /** Returns the state of the other voters, as in {@link PeerStatus#peers}. */
    public List<PeerStatus.Other> voters() {
        return StatusBuilder.others(context.membership().ids(), context, role.get());
    }

    /** Returns the state of the connected observers. Only a leader knows their progress. */
    public List<PeerStatus.Other> observers() {
        return StatusBuilder.others(MembersView.of(context).observers(), context, role.get());
    }

    /** Returns the voters to which this peer's link is poor (rule L13). */
    public SortedSet<PeerId> poorLinks() {
        return context.linkQuality.poor();
    }

    /** Returns the node that sets the pace of this leader's writes, or null (rule L14). */
    public @Nullable PeerId paceSetter() {
        return role.get() instanceof Leading leading ? leading.paceSetter() : null;
    }

    /** Returns the nodes that this leader has stopped waiting for in the last minute, or null (rule L14). */
    public @Nullable LeftBehind leftBehind() {
        return role.get() instanceof Leading leading ? leading.leftBehind() : null;
    }

    /** Returns how long this peer has held requests back for slow nodes, in all of its epochs (rule L14). */
    public long slowNodeWaitNanos() {
        return context.slowNodeWaitNanos();
    }

    /** Returns the progress of each snapshot that this peer is sending. */
    public List<String> describeTransfers() {
        return role.get().describeTransfers();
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
