package io.zab.message;

/** The state that a peer announces in a {@link Message.Notify}. */
public enum PeerState {
    /** The peer is looking for a leader. */
    LOOKING,
    /** The peer follows a leader. */
    FOLLOWING,
    /** The peer leads, but no quorum holds its epoch record yet. */
    LEADING_PROSPECTIVE,
    /** The peer leads, and a quorum holds its epoch record. */
    LEADING_ESTABLISHED
}
