package io.zab;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One step of a failover, from losing a leader to serving under the next one. Steps appear in
 * {@link NodeStatus#failoverSteps()} and are passed to {@link NodeListener#onFailoverStep}.
 *
 * @param at the wall-clock time in this process
 * @param nanos the monotonic time in this process; use it to measure intervals between steps of the same node
 * @param kind what happened
 * @param peer the node that the step concerns, or null
 * @param epoch the epoch that the step belongs to, or 0 if none has been chosen yet
 * @param zxid a log position whose meaning depends on {@code kind}, or {@link Zxid#NONE}
 * @param detail additional human-readable text; may be empty
 */
public record FailoverStep(
        Instant at, long nanos, Kind kind, @Nullable PeerId peer, long epoch, Zxid zxid, String detail) {
    /** The kinds of step. {@code peer}, {@code zxid} and {@code detail} refer to the components of the step. */
    public enum Kind {
        /**
         * This leader began a leadership transfer. It accepts no new proposals while {@code peer} catches up to
         * {@code zxid}.
         */
        HANDING_OVER,
        /** This leader abandoned the transfer and keeps leading, because {@code peer} did not catch up in time. */
        HAND_OVER_GIVEN_UP,
        /** This leader named {@code peer} as its successor. */
        HANDED_OVER,
        /**
         * This node began looking for a leader, or waiting for {@code peer} if that is the named successor. The
         * accompanying {@link RoleChange} gives the reason.
         */
        LOOKING,
        /** Pending log writes have completed, so this node can take part in the election. */
        LOG_SETTLED,
        /** This node voted for {@code peer}. */
        VOTED,
        /** A quorum voted for this node. */
        ELECTED,
        /** This node began following {@code peer} and sent it the opening handshake message. */
        FOLLOWING,
        /** This leader heard from a quorum of followers and chose the new epoch. */
        EPOCH_CHOSEN,
        /** This follower accepted the new epoch. It replies to the leader once the accepted epoch is durable. */
        EPOCH_PROMISED,
        /** This leader is adopting the more recent history of {@code peer}. */
        ADOPTING,
        /** The initial history of the epoch is decided and ends at {@code zxid}. */
        HISTORY_FIXED,
        /**
         * This node is synchronising {@code peer} with its own history, using the plan named in {@code detail}. During
         * an adoption, {@code peer} is the leader.
         */
        SYNCHRONISING,
        /** A quorum has durably stored the epoch record, so the leader is established. */
        ESTABLISHED,
        /** This follower has the epoch record. It will be ready once it has applied everything up to {@code zxid}. */
        UP_TO_DATE,
        /** This node is ready: its state machine has caught up and it accepts requests. */
        READY,
        /** The first transaction of this epoch was applied. */
        FIRST_WRITE
    }
}
