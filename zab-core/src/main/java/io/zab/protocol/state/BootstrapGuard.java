package io.zab.protocol.state;

import io.zab.PeerId;
import io.zab.message.StorageId;
import io.zab.protocol.ForeignNode;
import io.zab.protocol.IdentitySettings;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decides whether a bootstrap may begin (rule B3.7), and prevents it while a cluster may already exist (B11.1 to B11.3). */
public final class BootstrapGuard {
    private static final int FOREIGN_MAX = 64;

    private final PeerContext context;

    /** Kept until the process ends, so that a partition does not erase the proof that a cluster exists. */
    private final TreeMap<PeerId, ForeignNode> foreign = new TreeMap<>();

    private @Nullable String joinOnlyReason;

    BootstrapGuard(PeerContext context) {
        this.context = context;
    }

    public void setJoinOnlyReason(@Nullable String reason) {
        joinOnlyReason = reason;
    }

    public void onForeignNode(ForeignNode node) {
        if (context.membership().isUnconfigured() && foreign.size() < FOREIGN_MAX) {
            foreign.put(node.peer(), node);
        }
    }

    /** A directory that is linked after all is no longer foreign, and rule B3.7 covers it. */
    public void onLinkUp(PeerId peer, StorageId storage) {
        ForeignNode seen = foreign.get(peer);
        if (seen != null && seen.storage().equals(storage)) {
            foreign.remove(peer);
        }
    }

    /** Whether this peer neither votes nor leads, and follows only an established leader. */
    public boolean abstains() {
        return reason() != null;
    }

    /** Why this peer abstains, or null. */
    public @Nullable String reason() {
        if (!context.membership().isUnconfigured()) {
            return null;
        }
        IdentitySettings settings = context.settings.identity();
        if (settings.pinned() != null) {
            return "this node is empty and pinned to cluster id " + settings.pinned()
                    + ", so it waits for that cluster's leader. To create a new cluster, remove "
                    + context.effects.nameSettings("clusterId(...)");
        }
        if (!foreign.isEmpty()) {
            return describe(foreign.firstEntry().getValue());
        }
        if (joinOnlyReason != null) {
            return joinOnlyReason;
        }
        if (settings.joinOnly()) {
            return "this node is empty and join-only, so it waits for the leader of an existing cluster. To create a"
                    + " new cluster, start its voters once without " + context.effects.nameSettings("joinOnly()");
        }
        if (context.settings.level() > 1
                && context.protocolNanos() < settings.bootstrapWait().toNanos()) {
            return "this node is empty, and gives the members of an existing cluster "
                    + settings.bootstrapWait().toMillis() + " ms to connect before it creates a new one";
        }
        return null;
    }

    /** Why this peer must not bootstrap a cluster (rules B3.7 and B11), or null. */
    public @Nullable String obstacle() {
        if (context.membership().formed()) {
            return null;
        }
        SortedSet<PeerId> listed = context.settings.voters();
        for (Links.Link link : context.links.all()) {
            boolean founder = link.listens && listed.contains(link.peer);
            if (founder && !link.listed.equals(listed)) {
                return otherListReason(link);
            }
            if (!founder && link.hasData() && context.membership().isUnconfigured()) {
                return "peer " + link.peer + " holds the data of an existing cluster, so this empty peer does not "
                        + "bootstrap a new one. Start the voters of that cluster, or recover it from that data. To "
                        + "start over without the data, stop peer " + link.peer + " and delete its data directory";
            }
        }
        return reason();
    }

    /** Why this peer, if it has no seal yet, cannot bootstrap a cluster together with that one; otherwise null. */
    public @Nullable String otherListReason(Links.Link link) {
        return context.membership().formed() || link.listens && link.listed.equals(context.settings.voters())
                ? null
                : "peer " + link.peer + " lists " + link.listed + " in " + context.effects.nameSettings("peers(...)")
                        + ", but peer " + context.self + " lists " + context.settings.voters()
                        + ", and only peers with equal lists bootstrap a cluster together";
    }

    private String describe(ForeignNode node) {
        return "this node is empty, and peer " + node.peer() + " of an existing cluster with the same name and the id "
                + node.clusterId()
                + " has connected to it, so it creates no new cluster. To join that cluster, list its"
                + " voters in " + context.effects.nameSettings("peers(...)")
                + ". If it is another cluster, remove this node's address from its peer list, or"
                + " give the two clusters different names. Then restart this node";
    }
}
