package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.protocol.ChangeOutcome;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What {@link Control} asks of its driver. No effect may block. */
public interface ControlEffects {
    /** See {@link io.zab.VersionedSchema#schemaProblem}. The driver proposes no record that supports such a version. */
    default @Nullable String schemaProblem(int mount, int version) {
        return null;
    }

    /** Proposes a no-op record, which may be lost. */
    void announce(Announcement announcement);

    /** Proposes an activation record, which may be lost. */
    void activate(MountVersion mount);

    /** Reports why one of this node's automatic versions is not active, or null once all are. */
    void mountsPending(@Nullable String reason);

    /** Stops this node, which is a voter and has skipped data. */
    void stopIncomplete();

    /** Returns false if the link is down or carries no notes. */
    boolean send(PeerId to, long link, Note note);

    /** See {@link Note.Abilities#TIMED_PINGS}. */
    default boolean carriesTimedPings() {
        return false;
    }

    /** See {@link Note.Abilities#COMMITTED_BATCHES}. */
    default boolean wantsCommittedBatches() {
        return false;
    }

    /** Passes a voter change to this node's peer, which may answer at once. */
    void decideChange(VoterChange change, long deadlineNanos, Consumer<ChangeOutcome> answer);

    /** Passes a leadership transfer to this node's peer, which may answer at once: with null, or the reason for a failure. */
    void decideTransfer(PeerId target, Consumer<@Nullable String> answer);

    /** Calls {@link Control#change} in the next round. */
    void requestChange(VoterChange change, long deadlineNanos, Consumer<ChangeOutcome> answer);

    /** Passes another node's request to this node's {@link io.zab.protocol.PayloadLimit}. */
    void payloadRequested(PeerId from, long link, int bytes);

    /** Sets whether this node, as the leader, must leave the payload limit as it is. Until the first call, it must. */
    void holdPayloadLimit(boolean held);

    /** Passes each change of these leaders to {@link io.zab.protocol.peer.Peer#refuseWritesTo}, before any later write. */
    void refuseWritesTo(Set<PeerId> leaders);

    /** Stores the peer list's history before any later log record, so that a restart cannot reopen a finished edit. */
    void storeList(ListHistory.Stored list);

    /** Returns a phrase with the builder's methods as the user sets them. */
    default String nameSettings(String phrase) {
        return phrase;
    }

    void info(String text);

    void warn(String text);

    /** Logs a warning, unless one of the same kind was logged recently. */
    void warnRateLimited(String kind, String text);
}
