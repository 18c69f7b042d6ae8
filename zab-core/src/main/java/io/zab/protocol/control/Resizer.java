package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.ChangeOutcome.Cause;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.control.ListHistory.State;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Acts on an edit of this node's peer list. It requests the voter change once every listed node runs with the same list,
 * and a majority of the voters that stay report an edit. Each such voter requests it, because the leader may be a removed
 * node with the old list. Confined to the protocol thread, except for {@link #problem}.
 */
final class Resizer {
    private static final long REQUEST_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    /** How long after its start a node gives the others to connect, before it reports them as missing. */
    private static final long CONNECT_NANOS = Duration.ofSeconds(5).toNanos();

    /** A restart or an election can cause a few refusals in a row. */
    private static final int REFUSALS_TOLERATED = 5;

    private final boolean followsList;
    private final PeerId self;
    private final Set<PeerId> listed;
    private final ListHistory history;
    private final NoteLinks links;
    private final ControlEffects effects;

    private long nowNanos;
    private @Nullable Long startNanos;
    private @Nullable Long attemptNanos;
    private boolean requestInFlight;
    private int refusals;
    private String refusal = "";
    private volatile @Nullable String problem;

    Resizer(ControlSettings settings, ListHistory history, NoteLinks links, ControlEffects effects) {
        this.followsList = settings.followsList();
        this.self = settings.self();
        this.listed = settings.listed();
        this.history = history;
        this.links = links;
        this.effects = effects;
    }

    /** Returns why the node must fail its readiness check, with the remedy, or null. Any thread. */
    @Nullable
    String problem() {
        return problem;
    }

    void onNote(PeerId from, long number, Note.ListEdit note) {
        NoteLinks.Link link = links.to(from);
        if (link != null && link.number == number) {
            link.editReceived = note.open();
        }
    }

    /** @param ready whether the node has caught up; before that, it passes through old configurations */
    void update(PeerMembers members, boolean ready, long now) {
        nowNanos = now;
        long started = startNanos == null ? now : startNanos;
        startNanos = started;
        if (history.state() == State.SETTLED) {
            return;
        }
        boolean changing = !members.pendingVoters().isEmpty();
        if (changing && ready) {
            return;
        }
        // After a restart, the last change in the log looks pending until a quorum confirms it.
        Set<PeerId> voters = changing ? members.pendingVoters() : members.voters();
        List<PeerId> omitted = without(voters, listed);
        List<PeerId> gone =
                omitted.stream().filter(peer -> links.to(peer) == null).toList();
        boolean edited = history.state() == State.EDITED;
        if (!ready) {
            report(
                    voters,
                    now - started < CONNECT_NANOS || 2 * gone.size() < voters.size()
                            ? null
                            : "They have no majority without " + gone + ". Start those nodes with their data until they"
                                    + " are removed. If their data is lost, salvage this node's directory");
        } else if (edited ? history.isSupersededBy(voters) : gone.isEmpty()) {
            effects.storeList(history.settle());
            announce(false);
            report(voters, null);
        } else if (edited && followsList && isTooShortFor(voters)) {
            report(
                    voters,
                    "An edit that shrinks the voters to half or fewer is not followed, because the list may be truncated."
                            + " List all voters again. If you mean it, shrink in smaller steps, or request the change"
                            + " with ClusterAdmin or `zab members --remove "
                            + omitted.stream().map(PeerId::toString).collect(Collectors.joining(",")) + "`");
        } else if (edited && followsList) {
            announce(true);
            follow(voters);
            report(voters, refusals > REFUSALS_TOLERATED ? "They cannot be changed: " + refusal : null);
        } else {
            report(
                    voters,
                    omitted.isEmpty()
                            ? null
                            : "The quorum still counts " + omitted
                                    + ". Remove them with a voter change, or list them again");
        }
    }

    /** Whether so few nodes are listed that their mistake would overrule the others (rule C10). Two voters have no fault tolerance to lose. */
    private boolean isTooShortFor(Set<PeerId> voters) {
        return voters.size() > 2 && 2 * listed.size() <= voters.size();
    }

    /** Whether this node follows an edit that is still open, and so reports by itself how the list differs from these voters. */
    boolean isFollowingEdit(Set<PeerId> voters) {
        return followsList && history.state() == State.EDITED && !history.isSupersededBy(voters);
    }

    private void announce(boolean edited) {
        for (PeerId peer : listed) {
            NoteLinks.Link link = links.to(peer);
            if (link != null && link.editSent != edited) {
                link.editSent = edited;
                links.send(peer, new Note.ListEdit(edited));
            }
        }
    }

    private void follow(Set<PeerId> voters) {
        if (requestInFlight
                || !voters.contains(self)
                || attemptNanos != null && nowNanos - attemptNanos < RETRY_NANOS) {
            return;
        }
        attemptNanos = nowNanos;
        List<PeerId> awaited =
                listed.stream().filter(peer -> !hasSameList(peer)).toList();
        if (!awaited.isEmpty()) {
            // The node stays ready, because a rollout restarts the next one only then.
            refusals = 0;
            warnWaiting("peers " + awaited + " do not run with that list yet");
            return;
        }
        List<PeerId> staying = voters.stream().filter(listed::contains).toList();
        if (2 * staying.stream().filter(this::reportsEdit).count() <= staying.size()) {
            onRefusal("no majority of " + staying + " has seen the list change and follows it. Request the voter change"
                    + " yourself, or list the current voters");
            return;
        }
        VoterChange change = VoterChange.create().add(ids(listed, voters)).remove(ids(voters, listed));
        effects.info(effects.nameSettings("peers(...)") + " was edited, so this node requests " + change);
        requestInFlight = true;
        effects.requestChange(change, nowNanos + REQUEST_NANOS, this::onOutcome);
    }

    private void onOutcome(ChangeOutcome outcome) {
        requestInFlight = false;
        if (outcome instanceof ChangeOutcome.NotApplied refused) {
            if (refused.cause() == Cause.REFUSED) {
                onRefusal(refused.reason());
                return;
            }
            warnWaiting(refused.reason());
        }
        refusals = 0;
    }

    private void onRefusal(String reason) {
        refusal = reason;
        refusals++;
    }

    private boolean hasSameList(PeerId peer) {
        NoteLinks.Link link = links.to(peer);
        return peer.equals(self) || link != null && link.listed.equals(listed);
    }

    private boolean reportsEdit(PeerId peer) {
        NoteLinks.Link link = links.to(peer);
        return peer.equals(self) || link != null && link.editReceived;
    }

    private void warnWaiting(String reason) {
        effects.warnRateLimited(
                "resize waits",
                "the change of the voters to " + listed + " is waiting: " + effects.nameSettings(reason));
    }

    private void report(Set<PeerId> voters, @Nullable String advice) {
        if (advice == null) {
            problem = null;
            return;
        }
        String text = effects.nameSettings("peers(...)") + " lists " + listed + ", but the voters are " + voters + ". "
                + advice;
        if (!text.equals(problem)) {
            effects.warn(text);
            problem = text;
        }
    }

    private static List<PeerId> without(Set<PeerId> all, Set<PeerId> excluded) {
        return all.stream().filter(peer -> !excluded.contains(peer)).sorted().toList();
    }

    private static int[] ids(Set<PeerId> all, Set<PeerId> excluded) {
        return without(all, excluded).stream().mapToInt(PeerId::value).toArray();
    }
}
