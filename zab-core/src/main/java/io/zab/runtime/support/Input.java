package io.zab.runtime.support;

import io.zab.protocol.peer.Peer;

/** An input for the protocol, queued in its mailbox. */
public interface Input {
    /** Passes this input to the peer. Protocol thread. */
    void deliverTo(Peer peer);
}
