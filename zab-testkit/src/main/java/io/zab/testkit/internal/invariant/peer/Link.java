package io.zab.testkit.internal.invariant.peer;

import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.message.Opening;
import org.jspecify.annotations.Nullable;

/** The state of one link, derived from what the process received on it. */
final class Link {
    final PeerId peer;
    final long number;
    final Opening process;
    /** False if the other side is dial-only. */
    final boolean listens;

    long heardAt;
    /** The reading of the real clock at the last ping to that peer, or at the handshake. */
    long pingedAtClock;
    /** Until the other side reports otherwise, the handshake proves that the link works both ways. */
    boolean isAnswered = true;

    Message.@Nullable Notify latest;
    /** Set while this process leads and that peer follows. */
    @Nullable
    Session session;

    Link(PeerId peer, long number, Opening process, boolean listens, long now) {
        this.listens = listens;
        this.peer = peer;
        this.number = number;
        this.process = process;
        this.heardAt = now;
    }

    @Override
    public String toString() {
        return "peer " + peer;
    }
}
