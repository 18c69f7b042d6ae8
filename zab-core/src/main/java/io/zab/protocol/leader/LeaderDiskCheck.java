package io.zab.protocol.leader;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.protocol.Mark;
import io.zab.protocol.state.ElectionState;
import io.zab.protocol.state.Links;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.Transition;
import java.util.TreeSet;

/**
 * Decides when a leader gives way because its disk is stalled (rule L8). A leader change takes several fsyncs in a row,
 * and reads and leases stop meanwhile. So it helps only if the other voters are a quorum with much faster disks.
 */
final class LeaderDiskCheck {
    /** How much faster another disk must be. Equal disks vary, and some operations take several fsyncs. */
    static final int FASTER_FACTOR = 4;

    private static final long NEVER = Long.MAX_VALUE;

    private final PeerContext context;
    private final Followers followers;
    private final long limit;
    /** When to stop trying a transfer. */
    private long stepDownAt = NEVER;

    LeaderDiskCheck(PeerContext context, Followers followers) {
        this.context = context;
        this.followers = followers;
        limit = context.settings.timings().diskStall().toNanos();
    }

    Transition checkProspective() {
        long stalled = context.diskStalledNanos();
        return stalled > context.election.diskStallMultiplier() * limit && hasHealthierQuorum(stalled)
                ? stepDown(stalled)
                : Transition.STAY;
    }

    /** Tries a transfer for one disk stall limit, and then steps down. */
    Transition checkEstablished(LeaderTransfer transfer) {
        long stalled = context.diskStalledNanos();
        if (stalled <= limit) {
            stepDownAt = NEVER;
            return Transition.STAY;
        }
        // A node with a database applies only durable records, so its reads and leases wait for this disk.
        boolean tolerated = stalled <= ElectionState.SLOW_FSYNC_LIMITS * limit
                && !blocksFollowers()
                && context.driver.database() == null;
        if (tolerated || !hasHealthierQuorum(stalled)) {
            return Transition.STAY;
        }
        stepDownAt = Math.min(stepDownAt, context.protocolNanos() + limit);
        if (context.protocolNanos() >= stepDownAt) {
            return stepDown(stalled);
        }
        if (context.election.mayTransferForDisk()) {
            transfer.beginToBestTarget(Reason.DISK_STALLED, describe(stalled));
        }
        return Transition.STAY;
    }

    /** Whether records wait for this disk. Otherwise healthy followers commit at full speed without it. */
    private boolean blocksFollowers() {
        return context.logReads.stalledNanos(context.history.lastStoredNanos()) > limit
                || context.history.undurableBytes() >= context.settings.limits().undurableTailBytes();
    }

    /** A running voter counts as healthy unless it shows otherwise, because it cannot join a stalled leader. */
    private boolean hasHealthierQuorum(long stalled) {
        TreeSet<PeerId> healthy = new TreeSet<>();
        TreeSet<PeerId> unfit = new TreeSet<>();
        for (PeerId peer : context.links.recentlyHeard(context.protocolNanos())) {
            Links.Link link = context.links.to(peer);
            if (link != null) {
                (isHealthier(link, stalled) ? healthy : unfit).add(peer);
                if (link.heardByRemote() != null) {
                    healthy.addAll(
                            link.heardByRemote()); // The next quorum may include peers that this one cannot reach.
                }
            }
        }
        healthy.removeAll(unfit);
        healthy.remove(context.self);
        return context.membership().isQuorum(healthy);
    }

    private boolean isHealthier(Links.Link link, long stalled) {
        if (!context.membership().countsInDiscovery(link.peer, link.storage)) {
            return false;
        }
        FollowerProgress follower = followers.of(link.peer);
        if (follower != null) {
            return follower.diskWaitPeakNanos - limit / 2 < stalled / FASTER_FACTOR;
        }
        // A looking peer does not vote while it waits for its own disk (rule G6).
        Message.Notify latest = link.latest();
        return latest == null
                || latest.state() != PeerState.LOOKING
                || latest.vote() != null
                || !context.links.isConnectedBothWays(link, context.protocolNanos());
    }

    private Transition stepDown(long stalled) {
        context.election.recordDiskStepDown();
        context.effects.mark(Mark.STEPPED_DOWN_FOR_ITS_DISK);
        return Transition.look(Reason.DISK_STALLED, describe(stalled));
    }

    private static String describe(long stalled) {
        return "disk stalled: no pending operation completed in " + stalled / 1_000_000 + " ms";
    }
}
