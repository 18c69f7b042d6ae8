package io.zab.protocol;

import io.zab.message.ClusterClaim;
import io.zab.message.ConfigurationEntry;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a cluster's only voter from serving beside another cluster of the same name (rules B11.4 to B11.6). Such a peer
 * is a quorum by itself, so no election can do that. A peer of a larger cluster ignores foreign nodes.
 */
final class SoleVoterGuard {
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
        if (conflict != null || !isSoleVoter() || node.formation().equals(context.formation())) {
            return false;
        }
        if (isHastyBootstrap()) {
            conflict = "this node created a new, empty cluster just before peer " + node.peer()
                    + " of an existing cluster with the same name and the id " + node.formation()
                    + " connected to it. Stop this node and delete its data directory. To join that cluster, start it"
                    + " with that cluster's settings. Otherwise give it another cluster name";
        } else if (givesWay(claim(serving), node)) {
            conflict = "peer " + node.peer() + " runs another cluster with the same name: its cluster id is "
                    + node.formation() + ", and this node's is " + context.formation()
                    + ". Only one of them may serve. This happens when a backup is restored on more than one node."
                    + " To keep the other, stop this node, delete its data directory, start it again and add it with a"
                    + " voter change. To keep this node's data, stop the other cluster and restart this node";
        }
        return conflict != null;
    }

    /** A single peer at level 1 bootstraps without a wait, so it can only step down if a cluster turns out to exist. */
    private boolean isHastyBootstrap() {
        return startedEmpty
                && context.settings.level() == 1
                && context.protocolNanos
                        < context.settings.identity().startWait().toNanos();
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
            return theirs.serving() || theirs.soleVoter() && (theirs.used() || outranked);
        }
        if (!theirs.soleVoter() || !theirs.used() || !node.listed().contains(context.self)) {
            return false;
        }
        if (!mine.serving()) {
            return theirs.serving() || outranked;
        }
        // A restore starts above the old cluster's epochs, so a stray node of that cluster never outranks this one.
        return theirs.serving() && mine.restored() && theirs.restored() && outranked;
    }

    /** Why this peer must not lead at present, or null. */
    @Nullable
    String obstacle() {
        if (conflict != null) {
            return conflict;
        }
        long wait = context.settings.identity().startWait().toNanos();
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
