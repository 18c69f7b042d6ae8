package io.zab.testkit.internal.invariant.peer;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.StorageId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The state of one leader-follower session, which starts with a {@code FollowerInfo}. */
final class Session {
    final PeerId peer;
    final StorageId storage;
    final Message.FollowerInfo info;
    Message.@Nullable AckEpoch promise;
    Zxid acknowledged = Zxid.NONE;
    long heardAt;
    long diskWaitNanos;
    long diskWaitMaxNanos;
    /** The time of the leader's last heartbeat, or the start of the session if there was none. */
    long heartbeatAt;
    /** Why the leader ended the session, or null. */
    Message.@Nullable Rejection rejection;

    Session(Link link, Message.FollowerInfo info, long now) {
        this.peer = link.peer;
        this.storage = link.process.storage();
        this.info = info;
        this.heartbeatAt = now;
    }

    /** Returns the follower's {@code AckEpoch}, which must have arrived. */
    Message.AckEpoch promise() {
        return Objects.requireNonNull(promise);
    }

    /** Records a message of this session. */
    void onReceive(Message message) {
        if (message instanceof Message.Ack ack) {
            acknowledged = Zxid.max(acknowledged, ack.durable());
        } else if (message instanceof Message.HeartbeatAck ack) {
            diskWaitNanos = ack.diskWaitNanos();
            diskWaitMaxNanos = Math.max(diskWaitMaxNanos, diskWaitNanos);
        } else if (message instanceof Message.AckEpoch ack) {
            promise = ack;
        }
    }

    @Override
    public String toString() {
        return "peer " + peer;
    }
}
