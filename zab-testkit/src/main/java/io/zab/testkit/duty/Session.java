package io.zab.testkit.duty;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.StorageId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a follower and its leader have said to each other since one FOLLOWERINFO. */
final class Session {
    final PeerId peer;
    final StorageId storage;
    final Message.FollowerInfo info;
    Message.@Nullable AckEpoch promise;
    Zxid acknowledged = Zxid.NONE;
    long diskWaitNanos;
    /** When the leader sent its last heartbeat; when the session began, if it has sent none. */
    long beatAt;
    /** Why the leader has ended it. */
    Message.@Nullable Rejection rejection;

    Session(Link link, Message.FollowerInfo info, long now) {
        this.peer = link.peer;
        this.storage = link.process.storage();
        this.info = info;
        this.beatAt = now;
    }

    /** Of a session in which it was given. */
    Message.AckEpoch promise() {
        return Objects.requireNonNull(promise);
    }

    /** A message of this session has come. */
    void takes(Message message) {
        if (message instanceof Message.Ack ack) {
            acknowledged = Zxid.max(acknowledged, ack.durable());
        } else if (message instanceof Message.HeartbeatAck ack) {
            diskWaitNanos = ack.diskWaitNanos();
        } else if (message instanceof Message.AckEpoch ack) {
            promise = ack;
        }
    }

    @Override
    public String toString() {
        return "peer " + peer;
    }
}
