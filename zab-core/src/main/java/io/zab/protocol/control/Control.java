package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One node's part in the decisions that the cluster makes on top of its log. It acts only through {@link ControlEffects}.
 *
 * <p>A driver calls it in the rounds of {@link io.zab.protocol.peer.Peer}: first {@link #tick}, then the inputs, then {@link #endOfInput}. It is confined to that thread, except where noted.
 */
public final class Control {
    /** How soon a record that has not been applied is proposed again. */
    public static final long REPEAT_NANOS = MountActivation.REPEAT_NANOS;

    private final ControlSettings settings;
    private final MachineView machine;
    private final ControlEffects effects;
    private final Activations activations;
    private final VoterCandidates candidates;
    private final UnnamedWrites writes;
    private final NoteLinks links;
    private final FileLosses losses;
    private final ChangeRelay relay;
    private final TransferRelay transfers;
    private final Resizer resizer;
    private final HoldPolicy holds;
    private final Upgrades upgrades;

    private PeerStatus status;
    private volatile Standing standing = Standing.UNCHECKED;
    private long now;
    private long payloadRequestedAt;

    /** The status under which writes for mount 0 were last allowed. It spares each write the check. */
    private @Nullable PeerStatus writableAt;

    public Control(
            ControlSettings settings,
            MachineView machine,
            ListHistory list,
            ControlEffects effects,
            PeerStatus status,
            long now) {
        this.settings = settings;
        this.machine = machine;
        this.effects = effects;
        this.status = status;
        this.now = now;
        this.payloadRequestedAt = now;
        this.links = new NoteLinks(effects);
        this.losses = new FileLosses(settings.self(), links, effects, now);
        this.relay = new ChangeRelay(links, effects);
        this.transfers = new TransferRelay(links, effects);
        this.resizer = new Resizer(settings, list, links, effects);
        this.activations = new Activations(settings, effects, now);
        this.holds = new HoldPolicy(settings, machine, activations, links, !status.bootstrapped());
        this.upgrades = new Upgrades(settings, holds, activations, links, effects, now);
        this.candidates = new VoterCandidates(
                settings.self(),
                settings.mounts().stream().map(ControlSettings.Mounted::own).toList(),
                machine);
        settings.mounts().forEach(mount -> candidates.require(mount.automatic()));
        this.writes = new UnnamedWrites(
                settings.self(), machine, settings.listens(), !settings.mounts().isEmpty());
    }

    // ---- Rounds

    /** Reports this node's standing before a round, and returns whether it has changed. */
    public boolean setStanding(Standing next) {
        if (next == standing) {
            return false;
        }
        standing = next;
        links.sendToAll(new Note.OwnStanding(next));
        return true;
    }

    /** Reports whether this voter has lost files that its next start needs. */
    public void setFilesLost(boolean lost) {
        losses.setLost(lost, status);
    }

    /** Returns which of this node and the connected ones have lost files. */
    public Set<PeerId> nodesWithLostFiles() {
        return losses.nodesWithLosses();
    }

    /** Returns whether this leader could commit a write that no quorum of disks keeps. */
    public boolean losesWrites(PeerId leader) {
        return losses.losesWrites(leader);
    }

    /** Begins a round. In this status, a stalled node is not ready. A suspended one is, because activations need its replies. */
    public void tick(PeerStatus published, long nowNanos) {
        status = published;
        now = nowNanos;
    }

    /** Proposes the records that are due. The argument is the cluster's payload limit. */
    public void endOfInput(int payloadBytesMax) {
        if (machine.isIncomplete() && !maySkip(settings.self(), status)) {
            effects.stopIncomplete();
        }
        Announcement kind = status.ready() ? writes.poll(status, now) : null;
        if (kind != null) {
            effects.announce(kind);
        }
        if (settings.level() > 1 && settings.listens()) {
            boolean candidate = status.ready()
                    && standing == Standing.SERVING
                    && status.members().observers().contains(settings.self());
            for (MountVersion own : candidates.poll(candidate, now)) {
                effects.announce(new Announcement.Runs(own));
            }
        }
        upgrades.advance(status, payloadBytesMax, now);
        activations.advance(status, now);
        transfers.advance(status, now);
        losses.advance(status, now);
    }

    /** Reports the peer's status after a round, in which a suspended node can be ready. A busy driver may skip some rounds. */
    public void afterRound(PeerStatus next) {
        resizer.update(next.members(), next.ready(), now);
        PeerId leader = next.leader();
        if (leader != null && next.ready() && now - payloadRequestedAt >= REPEAT_NANOS) {
            payloadRequestedAt = now;
            requestPayloadLimit(leader); // A note may be lost.
        }
    }

    /** Returns whether the driver may sleep until the next heartbeat. */
    public boolean isIdle() {
        return status.ready()
                && standing != Standing.UNCHECKED
                && activations.isIdle()
                && upgrades.isIdle()
                && transfers.isIdle()
                && relay.isIdle();
    }

    // ---- Links

    /** Reports a new link, and the peer list of the process at its other end. */
    public void linkUp(PeerId peer, long link, Set<PeerId> listed) {
        links.add(peer, link, listed);
        links.send(
                peer,
                new Note.Abilities((effects.carriesTimedPings() ? Note.Abilities.TIMED_PINGS : 0)
                        | (effects.wantsCommittedBatches() ? Note.Abilities.COMMITTED_BATCHES : 0)));
        links.send(peer, new Note.OwnStanding(standing));
        losses.onLinkUp(peer, status);
        activations.onLinkUp(peer, now);
        requestPayloadLimit(peer);
    }

    public void linkDown(PeerId peer) {
        links.remove(peer);
        losses.onLinkDown(peer, status);
        activations.onLinkDown(peer);
        candidates.forget(peer);
        relay.onLinkDown(peer);
        transfers.onLinkDown(peer);
    }

    public void note(PeerId from, long link, Note.ForControl note) {
        switch (note) {
            case Note.Change request -> relay.onRequest(from, link, request, now);
            case Note.Changed reply -> relay.onReply(from, reply, now);
            case Note.Move request -> transfers.onRequest(from, link, request);
            case Note.Moved reply -> transfers.onReply(from, reply);
            case Note.OwnStanding theirs -> links.ifCurrent(from, link, it -> it.standing = theirs.standing());
            case Note.FilesLost lost -> losses.onNote(from, link, lost, status);
            case Note.ListEdit edit -> resizer.onNote(from, link, edit);
            case Note.PayloadRequest(int bytes) -> {
                links.ifCurrent(from, link, it -> it.payloadRequest = bytes);
                effects.payloadRequested(from, link, bytes);
            }
            case Note.PendingSteps theirs ->
                links.ifCurrent(from, link, it -> upgrades.onSteps(it, theirs.steps(), now));
            case Note.Finish _ -> links.ifCurrent(from, link, _ -> upgrades.onFinish(now));
        }
    }

    /** Returns the standing of this node or a connected one, or null if it has stated none. Any thread. */
    public @Nullable Standing standingOf(PeerId peer) {
        NoteLinks.Link link = links.to(peer);
        return peer.equals(settings.self()) ? standing : link == null ? null : link.standing;
    }

    /** Sends one of the driver's notes, and returns false if the peer has no link that carries notes. Any thread. */
    public boolean sendNote(PeerId to, Note note) {
        return links.send(to, note);
    }

    private void requestPayloadLimit(PeerId to) {
        links.send(to, new Note.PayloadRequest(settings.requestedPayloadBytes()));
    }

    // ---- The applied log

    public void announced(PeerId peer, Announcement announcement) {
        writableAt = null;
        writes.onAnnouncement(peer, announcement, now);
        candidates.onAnnouncement(peer, announcement);
        if (announcement instanceof Announcement.OfMount theirs) {
            activations.onAnnouncement(peer, theirs);
            if (theirs.mount().isRecordFormat()) {
                upgrades.recheck(now);
            }
        }
    }

    /** Reports the registration record of a peer's new process, which may run other code. */
    public void registered(PeerId peer) {
        writableAt = null;
        activations.onRegistration(peer);
        upgrades.recheck(now);
        candidates.forget(peer);
    }

    /** Reports that a snapshot has replaced the state, and the peers that had registered by then. */
    public void restored(List<PeerId> peers) {
        writableAt = null;
        activations.onRestore(peers);
    }

    public void activated(MountVersion active) {
        writableAt = null;
        activations.onActive(active);
        upgrades.recheck(now);
        candidates.require(active);
    }

    // ---- Versions

    /** Reports that a caller waits for this version. If it needs a request, the node asks the others for a few seconds. */
    public void needVersion(int mount, int version) {
        // A proposal may wait only for the comparison at a start, which is no reason to activate a newer version.
        if (version > activeVersion(mount)) {
            activations.requests.requestIfNeededFor(mount, version);
        }
    }

    /** Returns 0 if no version is active. */
    public int activeVersion(int mount) {
        return activations.automatic.activeVersion(mount);
    }

    /** Explains why a version is not active. */
    public String describeMissing(int mount, int version) {
        return activations.describeMissing(mount, version);
    }

    /** Explains why a requested version is not active. Any thread. */
    public String describeRequest(int mount) {
        String hold = describeHold(mount);
        return hold != null ? hold : activations.requests.describeMissing(mount);
    }

    /** Explains why a voter holds the mount's next version back, or returns null if none does. Any thread. */
    public @Nullable String describeHold(int mount) {
        return activations.describeHold(mount);
    }

    /** Describes the steps of an upgrade that the voters have not taken yet. Any thread. */
    public List<String> pendingUpgrade() {
        return upgrades.describePending();
    }

    /** Returns whether a voter holds one of those steps back. Any thread. */
    public boolean isUpgradeHeld() {
        return upgrades.isHeld();
    }

    /** Lifts the voters' holds. The answer is empty once no step is pending, or lists the obstacles at the deadline. */
    public void finishUpgrade(long deadlineNanos, Consumer<List<String>> answer) {
        upgrades.finish(deadlineNanos, answer, now);
    }

    // ---- Writes for mount 0

    /** Reports a write, and returns whether it may enter the log now. The node may first have to ask the voters. */
    @SuppressWarnings("ReferenceEquality") // Each published status is checked once.
    public boolean offerWrite() {
        if (status != writableAt) {
            writes.onWrite(status);
            if (!writes.mustWait(status, now) && writes.refusal(status) == null) {
                writableAt = status;
            }
        }
        return status == writableAt;
    }

    /** Returns why waiting writes must fail, or null. A node that is not ready may know only what the voters ran earlier. */
    public @Nullable String writeRefusal() {
        return !status.ready() || writes.mustWait(status, now) ? null : writes.refusal(status);
    }

    // ---- Voters

    /** Runs a voter change at the leader that the peer's current status names, or else at this node. */
    public void change(PeerStatus current, VoterChange change, long deadlineNanos, Consumer<ChangeOutcome> answer) {
        relay.submit(current, change, deadlineNanos, answer, now);
    }

    /** Runs a transfer at the leader, which may take the given time. The answer is null, or the reason for a failure. */
    public void moveLeadership(
            PeerStatus current, PeerId target, long transferNanos, Consumer<@Nullable String> answer) {
        transfers.submit(current, target, now + transferNanos, answer);
    }

    /** Returns whether the driver must call {@link #answerChanges} in each round. */
    public boolean hasRelayedChanges() {
        return !relay.isIdle();
    }

    /** Answers the relayed changes that have expired, or that the peer's current members show as complete. */
    public void answerChanges(PeerMembers current) {
        relay.advance(current, now);
    }

    /** Whether this node is about to request the voter change that its edited peer list asks for, or says why it does not. */
    public boolean isFollowingEdit(Set<PeerId> voters) {
        return resizer.isFollowingEdit(voters);
    }

    /** Returns why the peer list or the payload limit makes this node fail its readiness check, with the remedy, or null. Any thread. */
    public @Nullable String settingsProblem() {
        String list = resizer.problem();
        return list != null ? list : holds.problem();
    }

    /** Returns whether a node may skip data. One that started empty learns only from the log whether it votes. */
    public static boolean maySkip(PeerId self, PeerStatus status) {
        return !status.bootstrapped() || status.members().observers().contains(self);
    }

    /** Returns why the peer cannot become a voter yet, with the remedy, or null if it can. */
    public @Nullable String obstacleToVoting(PeerId peer) {
        Standing theirs = standingOf(peer);
        return theirs == null || theirs == Standing.SERVING
                ? candidates.unreadyReason(peer)
                : "peer " + peer + " " + theirs.describe() + ". Repeat the request when it is ready";
    }
}
