package io.zab.protocol;

/** Why a message was dropped. Unexpected messages are dropped instead of causing an exception. */
public enum Dropped {
    /** The message arrived over a link that is no longer current (rule G1). */
    STALE_LINK,
    /** The message belongs to another session or epoch (rules G1, G3, G5). */
    STALE_SESSION,
    /** The sender is not this peer's leader (rule G2). */
    NOT_MY_LEADER,
    /** The sender has no session with this leader (rule G2). */
    NOT_MY_FOLLOWER,
    /** The current role does not handle this message. */
    NOT_IN_THIS_ROLE,
    /** The current phase of the role does not handle this message. */
    NOT_IN_THIS_PHASE,
    /** The peer is waiting for the previous role's log writes to become durable (rule G6). */
    LOG_NOT_SETTLED,
    /** The peer is stopped. */
    STOPPED
}
