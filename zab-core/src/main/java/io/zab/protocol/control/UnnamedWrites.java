package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.protocol.PeerStatus;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a write for mount id 0 out of the log if a voter has announced another {@link MachineKind}.
 *
 * <p>Before the cluster's first such write, a node asks the connected voters that have announced nothing. A voter that is
 * not ready does not answer, so the wait is short.
 */
final class UnnamedWrites {
    /** How far this node's question to the silent voters has come. */
    private enum Question {
        UNASKED,
        PROPOSED,
        APPLIED
    }

    private final PeerId self;
    private final MachineView machine;
    private final boolean listens;
    private final boolean hasMounts;

    private Question question = Question.UNASKED;
    private long questionAppliedAt;
    private boolean replyDue;

    /** Whether a write has met a silent voter since the last {@link #poll}. */
    private boolean writeWaiting;

    /** When this node proposed the announcement that it has not applied yet, or null. */
    private @Nullable Long inFlightSince;

    UnnamedWrites(PeerId self, MachineView machine, boolean listens, boolean hasMounts) {
        this.self = self;
        this.machine = machine;
        this.listens = listens;
        this.hasMounts = hasMounts;
    }

    void onAnnouncement(PeerId peer, Announcement announcement, long nowNanos) {
        boolean asks = announcement instanceof Announcement.KindQuestion;
        if (!peer.equals(self)) {
            replyDue |= asks;
        } else if (announcement instanceof Announcement.OwnKind) {
            inFlightSince = null;
            replyDue = false;
        } else if (asks) {
            inFlightSince = null;
            if (question != Question.UNASKED) {
                question = Question.APPLIED;
                questionAppliedAt = nowNanos;
            }
        }
    }

    /** Reports that a write is about to enter the log, so that this node asks the silent voters. */
    void onWrite(PeerStatus status) {
        if (needsConfirmation(status) && status.ready()) {
            writeWaiting = !silentVoters(status).isEmpty();
            if (!writeWaiting) {
                // A voter that restarts is silent again, and needs its own time to answer.
                question = Question.UNASKED;
            }
        }
    }

    /** Returns what to announce now, or null. Call it only while the node is ready. */
    @Nullable
    Announcement poll(PeerStatus status, long nowNanos) {
        if (inFlightSince != null && nowNanos - inFlightSince < MountActivation.REPEAT_NANOS) {
            return null;
        }
        MachineKind own = machine.isIncomplete() ? MachineKind.INCOMPLETE : machine.kind();
        boolean matters =
                (hasMounts || own == MachineKind.INCOMPLETE) && !status.peers().isEmpty();
        Announcement due = null;
        if (listens && (replyDue || (matters && machine.kindOf(self) != own))) {
            due = new Announcement.OwnKind(own);
        } else if (writeWaiting && question != Question.APPLIED) {
            due = new Announcement.KindQuestion();
            question = Question.PROPOSED;
        }
        writeWaiting = false;
        inFlightSince = due == null ? null : nowNanos;
        return due;
    }

    /** Returns whether a write must wait for the voters' announcements. */
    boolean mustWait(PeerStatus status, long nowNanos) {
        boolean timedOut = question == Question.APPLIED && nowNanos - questionAppliedAt >= MountActivation.REPEAT_NANOS;
        return needsConfirmation(status)
                && (!status.ready() || (!timedOut && !silentVoters(status).isEmpty()));
    }

    private List<PeerId> silentVoters(PeerStatus status) {
        return status.peers().stream()
                .filter(PeerStatus.Other::connected)
                .map(PeerStatus.Other::peer)
                .filter(voter -> machine.kindOf(voter) == null)
                .toList();
    }

    /** A voter without mounts has nothing else in common with the other voters, so it need not ask them. */
    private boolean needsConfirmation(PeerStatus status) {
        return !machine.isUsed()
                && !machine.isSkipped()
                && (hasMounts || !listens || status.members().observers().contains(self));
    }

    /** Returns why a write that need not wait is refused, or null if it may enter the log. */
    @Nullable
    String refusal(PeerStatus status) {
        Set<PeerId> voters = new TreeSet<>(status.members().voters());
        voters.addAll(status.members().pendingVoters());
        voters.remove(self);
        if (!machine.isSkipped()) {
            voters.removeIf(voter -> !lacksMachine(voter));
        }
        if (voters.isEmpty()) {
            return null;
        }
        return machine.kind() == MachineKind.KV
                ? "voters " + voters
                        + " run without the server's key-value store. To store a setting, use \"config put\""
                : "voters " + voters
                        + " run without this node's stateMachine(...). Start every voter with it, or use a mount";
    }

    /** A voter of another kind that has applied the same data wraps the store. */
    private boolean lacksMachine(PeerId voter) {
        MachineKind theirs = machine.kindOf(voter);
        return theirs != null && theirs != machine.kind() && !(machine.isUsed() && theirs.acceptsWrites());
    }
}
