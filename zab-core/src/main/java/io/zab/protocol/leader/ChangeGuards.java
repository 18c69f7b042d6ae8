package io.zab.protocol.leader;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.ChangeRequest;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.state.Links;
import io.zab.protocol.state.PeerContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a leader may append one requested voter change (rule M7). An appended change cannot be cancelled, and
 * blocks the cluster unless a majority of the old voters and a majority of the new ones acknowledge it. The guards
 * protect availability; quorums overlap without them.
 */
final class ChangeGuards {
    private final PeerContext context;
    private final Followers followers;
    private final ChangeRequest request;
    /** The commit point when the request arrived. */
    private final Zxid committed;
    /** The first heartbeat after the request arrived. A peer that answers it was alive at that time. */
    private final long heartbeat;

    ChangeGuards(PeerContext context, Followers followers, ChangeRequest request, long heartbeat) {
        this.context = context;
        this.followers = followers;
        this.request = request;
        this.committed = context.history.committed();
        this.heartbeat = heartbeat;
    }

    /** Explains that these peers prevent the use of level 2. */
    static String upgradeAdvice(Collection<PeerId> peers) {
        return "nodes " + peers + " have fixed voters, which allow no observers or voter changes. Restart them without"
                + " fixedVoters()";
    }

    /** Whether a quorum has confirmed, since the request arrived, that no later leader exists. */
    boolean isLeadershipConfirmed() {
        TreeSet<PeerId> answered = new TreeSet<>();
        for (FollowerProgress follower : followers.all()) {
            if (followers.isVoter(follower)
                    && (follower == followers.own() || follower.heartbeatAnswered >= heartbeat)) {
                answered.add(follower.peer);
            }
        }
        return context.membership().isQuorum(answered);
    }

    // ---- conditions that need an operator

    /** Why the change must be refused now, or null if it may be appended or may wait. */
    @Nullable
    String refusal(SortedSet<PeerId> before, SortedSet<PeerId> after) {
        if (after.isEmpty() || after.size() > PeerSettings.VOTERS_MAX) {
            return "the change would leave " + after.size() + " voters, but a cluster has 1 to "
                    + PeerSettings.VOTERS_MAX
                    + (after.isEmpty()
                            ? ". Keep a voter, or add one in the same change"
                            : ". Run further nodes as observers");
        }
        List<PeerId> levelOne = context.levelOneVoters();
        after.stream()
                .filter(peer -> !before.contains(peer) && context.links.isAtLevelOne(peer))
                .forEach(levelOne::add);
        if (!levelOne.isEmpty()) {
            return upgradeAdvice(levelOne);
        }
        // Added peers come first: if one cannot vote, advice to list it in the others' settings would mislead.
        for (PeerId peer :
                after.stream().sorted(Comparator.comparing(before::contains)).toList()) {
            String wrong = settingsProblem(peer, !before.contains(peer), after);
            if (wrong != null) {
                return wrong;
            }
        }
        // An added peer may still be starting, so the request waits for it.
        String lost = missingMajority(before, after, peer -> before.contains(peer) ? unreachableReason(peer) : null);
        return lost == null
                ? serviceProblem(before, after)
                : lost + ". Start or reconnect the missing peers, or remove them first";
    }

    /** A peer that is out of service may stay or leave, but cannot take the place of one that serves (rule C7). */
    private @Nullable String serviceProblem(SortedSet<PeerId> before, SortedSet<PeerId> after) {
        List<PeerId> wrong = after.stream().filter(request::isOutOfService).toList();
        if (wrong.isEmpty()) {
            return null;
        }
        if (!before.containsAll(wrong)) {
            return "peers " + wrong + " are out of service, and no such peer can become a voter. Repair them first";
        }
        boolean removesCorrect =
                before.stream().anyMatch(peer -> !after.contains(peer) && !request.isOutOfService(peer));
        long serving = after.stream()
                .filter(peer -> !wrong.contains(peer) && (!before.contains(peer) || unreachableReason(peer) == null))
                .count();
        return removesCorrect && 2 * serving <= after.size()
                ? "peers " + wrong + " are out of service, so no majority of the new voters " + after
                        + " would serve. Repair or remove them first"
                : null;
    }

    private @Nullable String settingsProblem(PeerId peer, boolean added, SortedSet<PeerId> after) {
        SortedSet<PeerId> listed = listedBy(peer);
        if (listed == null) {
            return null;
        }
        if (added && !listed.contains(peer)) {
            return "peer " + peer + " was started with observer() and opens no port, so it cannot vote. Restart it"
                    + " without that, and with " + after + " in peers(...)";
        }
        // Of any two voters, one must know the address of the other.
        if (added && !after.stream().allMatch(voter -> listed.contains(voter) || reaches(voter, peer))) {
            return "peer " + peer + " lists " + listed + " in peers(...), but an added voter must list all of " + after
                    + ". Restart it with the full list";
        }
        // Bootstrap needs all listed peers, so a list that includes a majority also includes a holder of the data.
        long known = after.stream().filter(listed::contains).count();
        return request.settingsUpdated() || 2 * known > after.size()
                ? null
                : "peer " + peer + " lists " + listed + " in peers(...), which is no majority of " + after
                        + ", so it could form a second cluster after losing its data directory. Put all new voters "
                        + "into its settings. Then restart it, or repeat the request with settingsUpdated()";
    }

    /** A current voter has learned the address from the leader, and updated settings keep it across a restart. */
    private boolean reaches(PeerId voter, PeerId added) {
        SortedSet<PeerId> listed = listedBy(voter);
        return context.membership().newestVoters().contains(voter)
                && (request.settingsUpdated() || (listed != null && listed.contains(added)));
    }

    private @Nullable SortedSet<PeerId> listedBy(PeerId peer) {
        Links.Link link = context.links.to(peer);
        return peer.equals(context.self) ? context.settings.voters() : link == null ? null : link.listed;
    }

    private @Nullable String unreachableReason(PeerId peer) {
        Links.Link link = context.links.to(peer);
        if (peer.equals(context.self)
                || link != null && context.links.isConnectedBothWays(link, context.protocolNanos())) {
            return null;
        }
        return "peer " + peer + (link == null ? " is not connected" + describeError(peer) : " does not respond");
    }

    private String describeError(PeerId peer) {
        String refusal = request.refusal(peer);
        String error = refusal == null ? request.lastError(peer) : refusal;
        return error == null ? "" : " (" + error + ")";
    }

    // ---- conditions that may come true by themselves

    /** What the change has to wait for, or null if it may be appended now. */
    @Nullable
    String waitReason(SortedSet<PeerId> before, SortedSet<PeerId> after) {
        for (PeerId peer : after) {
            String unready = before.contains(peer) ? null : addedUnreadyReason(peer, after);
            if (unready != null) {
                return unready;
            }
        }
        String unfit = missingMajority(before, after, peer -> before.contains(peer) ? voterUnfitReason(peer) : null);
        return unfit == null ? null : unfit + ". Repeat the request when these peers have recovered";
    }

    private @Nullable String addedUnreadyReason(PeerId peer, SortedSet<PeerId> after) {
        if (context.links.to(peer) == null) {
            String refusal = request.refusal(peer);
            if (refusal != null) {
                return "peer " + peer + " is running, but the leader refuses its connections: " + refusal
                        + ". Then repeat the request";
            }
            String error = describeError(peer);
            return "peer " + peer + " is not connected" + error
                    + (error.isEmpty() ? ". Start it" : ". If it is not running, start it")
                    + " with " + after + " in peers(...), and repeat the request";
        }
        FollowerProgress follower = followers.of(peer);
        String unfit = unfitReason(peer, follower);
        if (unfit == null && follower != null && follower.match.isBefore(committed)) {
            unfit = "peer " + peer + " holds the log only up to " + follower.match + " of " + committed;
        }
        return unfit == null
                ? request.unreadyReason(peer)
                : unfit + ". Check its status, and repeat the request when it has caught up";
    }

    private @Nullable String voterUnfitReason(PeerId peer) {
        FollowerProgress follower = followers.of(peer);
        return follower != null && !followers.isVoter(follower)
                ? "the new data directory of peer " + peer + " is not registered yet"
                : unfitReason(peer, follower);
    }

    private @Nullable String unfitReason(PeerId peer, @Nullable FollowerProgress follower) {
        if (follower == null) {
            return "peer " + peer + " does not follow this leader" + describeError(peer);
        }
        if (follower == followers.own()) {
            return followers.slowDiskReason(peer, context.diskWaitNanos());
        }
        String unfit = followers.unfitReason(follower);
        return unfit == null && follower.heartbeatAnswered < heartbeat
                ? "peer " + peer + " has not responded since the request arrived"
                : unfit;
    }

    /** Describes the first of the two voter sets in which the peers without a problem are no majority, or null. */
    private static @Nullable String missingMajority(
            SortedSet<PeerId> before, SortedSet<PeerId> after, Function<PeerId, @Nullable String> problem) {
        for (SortedSet<PeerId> voters : List.of(before, after)) {
            List<String> problems = new ArrayList<>();
            for (PeerId peer : voters) {
                String found = problem.apply(peer);
                if (found != null) {
                    problems.add(found);
                }
            }
            if (2 * problems.size() >= voters.size()) {
                return "the " + (voters.equals(before) ? "current" : "new") + " voters " + voters
                        + " have no working majority: " + String.join("; ", problems);
            }
        }
        return null;
    }
}
