package io.zab.protocol;

import io.zab.message.ClusterClaim;
import io.zab.message.ConfigurationEntry;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a cluster's only voter from serving beside another cluster of the same name (rules B11.4 to B11.6). Such a peer
 * is a quorum by itself, so no election can do that. A peer of a larger cluster ignores foreign nodes.
 */
final class SoleVoterGuard {
    /** How long after its start a single peer at level 1 may give way, however long the bootstrap wait is. */
    private static final long HASTY_NANOS_MAX = 3_000_000_000L;

    private final PeerContext context;
    private final boolean startedEmpty;

    /** Why this peer has given way. It lasts until the process ends, so a restart of the other does not undo it. */
    private @Nullable String conflict;

    SoleVoterGuard(PeerContext context, boolean startedEmpty) {
        this.context = context;
        this.startedEmpty = startedEmpty;
    }

    ClusterClaim claim(boolean serving) {
        boolean sole = conflict == null && isSoleVoter();
        return new ClusterClaim(
                serving,
                sole,
                sole && isRestored(),
                !isRestored() || !context.history.last().equals(newest().zxid()),
                context.promise().epoch());
    }

    /** Returns whether this peer gives way to the node now. */
    boolean onForeignNode(ForeignNode node, boolean serving) {
        if (conflict != null || !isSoleVoter() || node.clusterId().equals(context.clusterId())) {
            return false;
        }
        if (isHastyBootstrap(node)) {
            conflict = "this node created a new, empty cluster just before peer " + node.peer()
                    + " of an existing cluster with the same name and the id " + node.clusterId()
                    + " connected to it. Stop this node and delete its data directory. To join that cluster, start it"
                    + " with that cluster's settings. Otherwise give it another cluster name";
        } else if (givesWay(claim(serving), node)) {
            conflict = "peer " + node.peer() + " runs another cluster with the same name: its cluster id is "
                    + node.clusterId() + ", and this node's is " + context.clusterId()
                    + ". Only one of them may serve. This happens when a backup is restored on more than one node."
                    + " Decide which has the data to keep. If it is this node, stop the other cluster and restart this node."
                    + " Otherwise stop this node, move its data directory aside, start it again and add it with a voter change";
        }
        return conflict != null;
    }

    /** A single peer at level 1 bootstraps without a wait, so it can only step down if a cluster turns out to exist. */
    private boolean isHastyBootstrap(ForeignNode node) {
        ClusterClaim theirs = node.claim();
        long window = Math.min(
                HASTY_NANOS_MAX, context.settings.identity().bootstrapWait().toNanos());
        return startedEmpty
                && context.settings.level() == 1
                && context.protocolNanos < window
                && node.listed().contains(context.self)
                && (theirs == null || theirs.epoch() > 0);
    }

    private boolean givesWay(ClusterClaim mine, ForeignNode node) {
        ClusterClaim theirs = node.claim();
        if (theirs == null || !context.settings.voters().contains(node.peer())) {
            return false;
        }
        boolean outranked = theirs.epoch() != mine.epoch()
                ? theirs.epoch() > mine.epoch()
                : node.peer().compareTo(context.self) < 0;
        if (!mine.used()) {
            return theirs.serving() || (theirs.soleVoter() ? theirs.used() || outranked : isGrownRestore(theirs));
        }
        if (!theirs.used() || !node.listed().contains(context.self)) {
            return false;
        }
        if (!theirs.soleVoter()) {
            return theirs.serving() && isGrownRestore(theirs);
        }
        if (!mine.serving()) {
            return theirs.serving() || outranked;
        }
        // A restore starts above the old cluster's epochs, so a stray node of that cluster never outranks this one.
        return theirs.serving() && mine.restored() && theirs.restored() && outranked;
    }

    /**
     * Whether a node that is no sole voter belongs to another restore, and not to the cluster of this peer's backup. A
     * restore takes its epoch from the clock, so another one is far closer to this peer's epoch than to the backup's.
     */
    private boolean isGrownRestore(ClusterClaim theirs) {
        return isRestored()
                && theirs.used()
                && theirs.epoch() > (newest().zxid().epoch() + context.promise().epoch()) / 2;
    }

    /** Why this peer must not lead at present, or null. */
    @Nullable
    String obstacle() {
        if (conflict != null) {
            return conflict;
        }
        long wait = context.settings.identity().bootstrapWait().toNanos();
        if (!isSoleVoter()) {
            return null;
        }
        if (isRestored()) {
            wait = Math.max(wait, context.settings.timings().linkTimeout().toNanos());
        }
        boolean waits = context.protocolNanos < wait
                && context.settings.voters().stream()
                        .anyMatch(peer -> !peer.equals(context.self) && context.links.to(peer) == null);
        return waits
                ? "this node is the only voter, and first checks that the other listed peers run no second cluster"
                : null;
    }

    private boolean isSoleVoter() {
        Membership membership = context.membership();
        return membership.formed() && membership.ids().size() == 1 && context.isVoter();
    }

    /** Only a restore writes a configuration that is its own seal. */
    private boolean isRestored() {
        return context.membership().formed() && newest().zxid().equals(newest().sealedAt());
    }

    private ConfigurationEntry newest() {
        return context.history.newestConfiguration();
    }
}
