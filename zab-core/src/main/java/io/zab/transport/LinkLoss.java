package io.zab.transport;

/** The reason that a link went down. */
public enum LinkLoss {
    /** The other side reset or closed the link, or its process exited. */
    RESET,
    /** This side broke the link because of a timeout, a malformed message, a full queue or a disconnect call. */
    BROKEN_HERE,
    /** A new process of the same peer has connected and replaced the old one. */
    REPLACED,
    /** The endpoint is closing. */
    CLOSING
}
