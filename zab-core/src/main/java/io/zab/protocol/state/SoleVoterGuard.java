package io.zab.protocol.state;

import io.zab.PeerId;
import io.zab.message.ClusterClaim;
import io.zab.message.ConfigurationEntry;
import io.zab.protocol.ForeignNode;
import io.zab.protocol.history.Membership;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a cluster's only voter from serving beside another cluster (rules B11.4 to B11.7). Such a peer
 * is a quorum by itself, so no election can do that. A peer of a larger cluster ignores foreign nodes.
 */
public final class SoleVoterGuard {
    /** How long after its start a single peer at level 1 may give way, however long the bootstrap wait is. */
    private static final long HASTY_NANOS_MAX = 3_000_000_000L;

    /** What kind of cluster a claim describes. */
    private enum Kind {
        /** A sole voter that has not led since its restore. */
        UNUSED_RESTORE,
        /** A sole voter that has led since its restore. */
        USED_RESTORE,
        /** A sole voter that no restore has made one. */
        ORIGINAL,
        /** Another restore, which has gained voters. */
        GROWN_RESTORE,
        /** Any other node that is no sole voter, such as a member of the backup's cluster. */
        OTHER;

        static Kind of(ClusterClaim claim, boolean restoreEpoch) {
            if (!claim.soleVoter()) {
                return claim.used() && restoreEpoch ? GROWN_RESTORE : OTHER;
            }
            return !claim.used() ? UNUSED_RESTORE : claim.restored() ? USED_RESTORE : ORIGINAL;
        }
    }

    private final PeerContext context;
    private final boolean startedEmpty;

    /** Why this peer has given way. It lasts until the process ends, so a restart of the other does not undo it. */
    private @Nullable String conflict;

    /** The listed peers that may serve under another cluster name, and have not been seen to stop since. */
    private final TreeSet<PeerId> oldPeers = new TreeSet<>();

    SoleVoterGuard(PeerContext context, boolean startedEmpty) {
        this.context = context;
        this.startedEmpty = startedEmpty;
    }

    public ClusterClaim claim(boolean serving) {
        boolean sole = conflict == null && isSoleVoter();
        return new ClusterClaim(
                serving,
                sole,
                sole && isRestored(),
                !isRestored() || !context.history.last().equals(newest().zxid()),
                context.promise().epoch());
    }

    /** Returns whether this peer gives way to the node now. */
    public boolean onForeignNode(ForeignNode node, boolean serving) {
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

    /** Returns whether this peer must wait for that one to stop (rule B11.7). A peer without a claim may be serving. */
    public boolean onOtherCluster(PeerId peer, @Nullable ClusterClaim theirs) {
        boolean unused = isSoleVoter() && !claim(false).used();
        if (unused && context.settings.voters().contains(peer) && (theirs == null || theirs.serving())) {
            oldPeers.add(peer);
        }
        return oldPeers.contains(peer);
    }

    /** Reports that the peer's process has ended, or that one of this cluster has taken its place. */
    public void onOtherClusterGone(PeerId peer) {
        oldPeers.remove(peer);
    }

    /** A single peer at level 1 bootstraps without a wait, so it can only step down if a cluster turns out to exist. */
    private boolean isHastyBootstrap(ForeignNode node) {
        ClusterClaim theirs = node.claim();
        long window = Math.min(
                HASTY_NANOS_MAX, context.settings.identity().bootstrapWait().toNanos());
        return startedEmpty
                && context.settings.level() == 1
                && context.protocolNanos() < window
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
        return givesWay(mine, theirs, outranked, node.listed().contains(context.self), hasRestoreEpoch(theirs));
    }

    /**
     * Decides rule B11.5. Each cell says what the other node must do for this sole voter to give way.
     *
     * <pre>
     * theirs \ mine   unused restore     used, not serving   serving restore     serving original
     * UNUSED_RESTORE  serve or outrank   (never)             (never)             (never)
     * USED_RESTORE    (always)           serve or outrank    serve and outrank   (never)
     * ORIGINAL        (always)           serve or outrank    (never)             (never)
     * GROWN_RESTORE   (always)           serve               serve               (does not occur)
     * OTHER           serve              (never)             (never)             (never)
     * </pre>
     *
     * @param listed whether the other node lists this peer, which all columns but the first require
     */
    static boolean givesWay(
            ClusterClaim mine, ClusterClaim theirs, boolean outranked, boolean listed, boolean restoreEpoch) {
        Kind kind = Kind.of(theirs, restoreEpoch);
        boolean servesOrOutranks = theirs.serving() || outranked;
        if (!mine.used()) {
            return switch (kind) {
                case UNUSED_RESTORE -> servesOrOutranks;
                case USED_RESTORE, ORIGINAL, GROWN_RESTORE -> true;
                case OTHER -> theirs.serving();
            };
        }
        // A restore starts above the old cluster's epochs, so a stray node of that cluster never outranks this one.
        return listed
                && switch (kind) {
                    case USED_RESTORE ->
                        mine.serving() ? mine.restored() && theirs.serving() && outranked : servesOrOutranks;
                    case ORIGINAL -> !mine.serving() && servesOrOutranks;
                    case GROWN_RESTORE -> theirs.serving();
                    case UNUSED_RESTORE, OTHER -> false;
                };
    }

    /**
     * Whether a node's epoch belongs to another restore, and not to the cluster of this peer's backup. A
     * restore takes its epoch from the clock, so another one is far closer to this peer's epoch than to the backup's.
     */
    private boolean hasRestoreEpoch(ClusterClaim theirs) {
        return isRestored()
                && theirs.epoch() > (newest().zxid().epoch() + context.promise().epoch()) / 2;
    }

    /** Why this peer must not lead at present, or null. */
    public @Nullable String obstacle() {
        if (conflict != null) {
            return conflict;
        }
        if (!oldPeers.isEmpty()) {
            return "this node was restored from a backup, but the listed nodes " + oldPeers
                    + " belong to another cluster, which may still serve. If that cluster is healthy, this node needs no"
                    + " restore: start it with an empty data directory and that cluster's name. Otherwise stop those"
                    + " nodes, and this one then serves. If they are gone but their hosts do not answer, restart this node";
        }
        long wait = context.settings.identity().bootstrapWait().toNanos();
        if (!isSoleVoter()) {
            return null;
        }
        if (isRestored()) {
            wait = Math.max(wait, context.settings.timings().linkTimeout().toNanos());
        }
        boolean waits = context.protocolNanos() < wait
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
    boolean isRestored() {
        return context.membership().formed() && newest().zxid().equals(newest().sealedAt());
    }

    private ConfigurationEntry newest() {
        return context.history.newestConfiguration();
    }
}
