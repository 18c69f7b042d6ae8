package io.zab.testkit.duty;

import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.message.Opening;
import org.jspecify.annotations.Nullable;

/** What has come over one link of a process. */
final class Link {
    final PeerId peer;
    final long number;
    final Opening process;
    long heardAt;
    /** As long as the other side has said nothing, the handshake has just been two-way. */
    boolean hearsBack = true;

    Message.@Nullable Notify latest;
    /** While the process leads, and that peer follows. */
    @Nullable
    Session session;

    Link(PeerId peer, long number, Opening process, long now) {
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
