package io.zab.protocol;

import io.zab.PeerId;
import io.zab.message.StorageId;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps an empty peer out of a bootstrap while a cluster may already exist (rules B11.1 to B11.3). */
final class BootstrapGuard {
    private static final int FOREIGN_MAX = 64;

    private final PeerContext context;

    /** Kept until the process ends, so that a partition does not erase the proof that a cluster exists. */
    private final TreeMap<PeerId, ForeignNode> foreign = new TreeMap<>();

    BootstrapGuard(PeerContext context) {
        this.context = context;
    }

    void onForeignNode(ForeignNode node) {
        if (context.membership().isUnconfigured() && foreign.size() < FOREIGN_MAX) {
            foreign.put(node.peer(), node);
        }
    }

    /** A directory that is linked after all is no longer foreign, and rule B3.7 covers it. */
    void onLinkUp(PeerId peer, StorageId storage) {
        ForeignNode seen = foreign.get(peer);
        if (seen != null && seen.storage().equals(storage)) {
            foreign.remove(peer);
        }
    }

    /** Whether this peer neither votes nor leads, and follows only an established leader. */
    boolean abstains() {
        return reason() != null;
    }

    /** Why this peer abstains, or null. */
    @Nullable
    String reason() {
        if (!context.membership().isUnconfigured()) {
            return null;
        }
        IdentitySettings settings = context.settings.identity();
        if (settings.pinned() != null) {
            return "this node is empty and pinned to cluster id " + settings.pinned()
                    + ", so it waits for that cluster's leader. To create a new cluster, remove clusterId(...)";
        }
        if (!foreign.isEmpty()) {
            return describe(foreign.firstEntry().getValue());
        }
        if (settings.joinOnly()) {
            return "this node is empty and join-only, so it waits for the leader of an existing cluster. To create a"
                    + " new cluster, start its voters once without joinOnly()";
        }
        if (context.settings.level() > 1
                && context.protocolNanos < settings.bootstrapWait().toNanos()) {
            return "this node is empty, and gives the members of an existing cluster "
                    + settings.bootstrapWait().toMillis() + " ms to connect before it creates a new one";
        }
        return null;
    }

    private static String describe(ForeignNode node) {
        return "this node is empty, and peer " + node.peer() + " of an existing cluster with the same name and the id "
                + node.clusterId()
                + " has connected to it, so it creates no new cluster. To join that cluster, list its"
                + " voters in peers(...). If it is another cluster, remove this node's address from its peer list, or"
                + " give the two clusters different names. Then restart this node";
    }
}
