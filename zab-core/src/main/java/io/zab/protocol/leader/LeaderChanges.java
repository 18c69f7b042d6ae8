package io.zab.protocol.leader;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.StorageId;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.ChangeOutcome.Redirect;
import io.zab.protocol.ChangeRequest;
import io.zab.protocol.state.MembersView;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.PeerRole;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Changes the voters on an established leader (rules M2 and M4).
 *
 * <pre>
 *   guards hold ──▶ configuration appended ──▶ committed by both majorities ──▶ seal appended ──▶ seal committed
 * </pre>
 *
 * <p>{@link ChangeGuards} decides when the configuration may be appended, and {@link LearnerPromotion} seals it like
 * any other. A request that waits for a guard does not hold up other requests.
 */
public final class LeaderChanges {
    private static final int REQUESTS_MAX = 16;

    /** An unfinished request. */
    private static final class Pending {
        final ChangeRequest request;
        final ChangeGuards guards;

        /** The configuration that puts the request into effect, or null if the log has none yet. */
        @Nullable
        Zxid configuration;

        /** Whether that configuration was in the log before the request arrived or was appended for another one. */
        boolean repeated;

        String waitingFor = "the leader had not examined the request yet";
        Redirect redirect = Redirect.NONE;

        Pending(ChangeRequest request, ChangeGuards guards) {
            this.request = request;
            this.guards = guards;
        }
    }

    private final PeerContext context;
    private final Followers followers;
    private final LeaderReplication replication;
    private final LeaderTransfer transfer;
    private final List<Pending> pending = new ArrayList<>();

    LeaderChanges(PeerContext context, Followers followers, LeaderReplication replication, LeaderTransfer transfer) {
        this.context = context;
        this.followers = followers;
        this.replication = replication;
        this.transfer = transfer;
    }

    /** Passes a request to the established leader, or refuses it if this peer is not one. */
    public static void route(PeerContext context, PeerRole role, ChangeRequest request) {
        LeaderChanges changes = role instanceof Leading leading ? leading.changes() : null;
        PeerId leader = context.self.equals(role.leader()) ? null : role.leader();
        if (context.settings.level() == 1) {
            context.effects.changed(request, refusal(ChangeGuards.upgradeAdvice(List.of(context.self))));
        } else if (!Collections.disjoint(request.added(), request.removed())) {
            context.effects.changed(
                    request,
                    refusal("the change adds " + request.added() + " and removes " + request.removed()
                            + "; name each peer only once"));
        } else if (changes == null) {
            String advice =
                    leader == null ? "repeat the request when one is elected" : "send the request to peer " + leader;
            context.effects.changed(
                    request,
                    new ChangeOutcome.NotApplied(
                            "peer " + context.self + " is not the leader; " + advice,
                            leader == null ? Redirect.NONE : Redirect.LEADER));
        } else {
            changes.add(request);
        }
    }

    private static ChangeOutcome refusal(String reason) {
        return new ChangeOutcome.NotApplied(reason, Redirect.NONE);
    }

    private void add(ChangeRequest request) {
        if (pending.size() >= REQUESTS_MAX) {
            context.effects.changed(
                    request, refusal(REQUESTS_MAX + " voter changes are already waiting; repeat the request later"));
            return;
        }
        pending.add(
                new Pending(request, new ChangeGuards(context, followers, request, replication.requestHeartbeat())));
    }

    /** Completes finished requests, and then appends at most one configuration. Called once per round. */
    void advance() {
        if (pending.isEmpty()) {
            return;
        }
        pending.removeIf(each -> complete(each, outcome(each)));
        pending.removeIf(each -> each.configuration == null && complete(each, tryToAppend(each)));
    }

    private boolean complete(Pending change, @Nullable ChangeOutcome outcome) {
        if (outcome != null) {
            context.effects.changed(change.request, outcome);
        }
        return outcome != null;
    }

    /** The outcome of a request that has succeeded or expired, otherwise null. */
    private @Nullable ChangeOutcome outcome(Pending change) {
        if (hasSucceeded(change)) {
            return new ChangeOutcome.Applied(MembersView.of(context));
        }
        if (context.realNanos() - change.request.deadlineNanos() < 0) {
            return null;
        }
        return change.configuration == null
                ? new ChangeOutcome.NotApplied(
                        "the deadline passed while " + change.waitingFor, change.redirect, ChangeOutcome.Cause.EXPIRED)
                : unknown("the deadline passed");
    }

    private boolean hasSucceeded(Pending change) {
        Zxid appended = change.configuration;
        // A deposed leader must not report an old configuration as current.
        if (appended == null || change.repeated && !change.guards.isLeadershipConfirmed()) {
            return false;
        }
        // The seal of a later configuration also proves this one, which the history may have dropped by then.
        return context.history.configurations().stream()
                .anyMatch(entry -> !entry.zxid().isBefore(appended) && context.history.isSealCommitted(entry));
    }

    private static ChangeOutcome unknown(String event) {
        return new ChangeOutcome.Unknown(event + " before the change was confirmed, and it may still take effect. "
                + "Keep the old and the new voters running, and repeat the request");
    }

    /** Appends the configuration if all guards hold. Returns the outcome if one of them refuses it, otherwise null. */
    private @Nullable ChangeOutcome tryToAppend(Pending change) {
        ConfigurationEntry newest = context.history.newestConfiguration();
        SortedSet<PeerId> before = context.membership().newestVoters();
        TreeSet<PeerId> after = new TreeSet<>(before);
        after.addAll(change.request.added());
        after.removeAll(change.request.removed());
        if (after.equals(before)) {
            change.configuration = newest.zxid();
            change.repeated = true;
            return null;
        }
        String busy = busyReason(newest);
        String refused = busy == null ? change.guards.refusal(before, after) : null;
        if (refused != null) {
            return refusal(refused);
        }
        String waiting = busy == null ? change.guards.waitReason(before, after) : busy;
        if (waiting != null) {
            change.waitingFor = waiting;
            change.redirect = isLeaving() ? Redirect.NEXT_LEADER : Redirect.NONE;
            return null;
        }
        Broadcast.propose(
                context, followers, LeaderRecords.configuration(context, withVoters(newest.configuration(), after)));
        change.configuration = context.history.last();
        return null;
    }

    private boolean isLeaving() {
        return transfer.isInProgress() || !context.isVoter();
    }

    /** Why no change can start now (rule M2), or null. */
    private @Nullable String busyReason(ConfigurationEntry newest) {
        if (isLeaving()) {
            return "leadership was being transferred; repeat the request at the next leader";
        }
        return context.history.isSealCommitted(newest)
                ? null
                : "the previous change, to the voters "
                        + newest.configuration().voters().keySet() + ", was not complete; repeat the request later";
    }

    /** Remaining voters keep their directories. Added voters are registered with those of their sessions. */
    private Configuration withVoters(Configuration earlier, SortedSet<PeerId> ids) {
        TreeMap<PeerId, StorageId> voters = new TreeMap<>(earlier.voters());
        voters.keySet().retainAll(ids);
        for (PeerId id : ids) {
            voters.computeIfAbsent(id, added -> Objects.requireNonNull(followers.of(added)).storage);
        }
        return new Configuration(earlier.formation(), voters, earlier.payloadBytesMax());
    }

    /** Completes all requests when the leader steps down. */
    void end() {
        String event = "peer " + context.self + " stopped leading";
        for (Pending change : pending) {
            if (hasSucceeded(change)) {
                complete(change, outcome(change));
            } else if (change.configuration == null) {
                complete(
                        change,
                        new ChangeOutcome.NotApplied(
                                event + "; repeat the request at the next leader", Redirect.NEXT_LEADER));
            } else {
                complete(change, unknown(event));
            }
        }
        pending.clear();
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }
}
