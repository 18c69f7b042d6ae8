package io.zab.protocol.history;

import io.zab.PeerId;
import io.zab.message.Message;
import java.util.ArrayDeque;

/**
 * Holds back messages that describe this peer's disk until all earlier log operations are durable. Such messages have
 * no other way out, so neither a follower nor the leader can acknowledge a record before its fsync (ZOOKEEPER-3911,
 * ZOOKEEPER-4646).
 */
public final class DurableGate {
    /** Receives released messages. */
    public interface Exit {
        void release(PeerId to, long link, Message.OnceDurable message);
    }

    private record Held(long operation, PeerId to, long link, Message.OnceDurable message) {}

    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private final Exit exit;
    private long durableThrough;

    public DurableGate(Exit exit) {
        this.exit = exit;
    }

    /** Releases the message once {@code operation}, the latest log operation, is durable. */
    public void hold(long operation, PeerId to, long link, Message.OnceDurable message) {
        if (operation <= durableThrough) {
            exit.release(to, link, message);
        } else {
            held.addLast(new Held(operation, to, link, message));
        }
    }

    public boolean isEmpty() {
        return held.isEmpty();
    }

    public void releaseThrough(long operation) {
        durableThrough = operation;
        while (!held.isEmpty() && held.getFirst().operation <= operation) {
            Held next = held.removeFirst();
            if (!isSuperseded(next)) {
                exit.release(next.to, next.link, next.message);
            }
        }
    }

    /** Acks are cumulative, so only the last of several released by one fsync is sent. */
    private boolean isSuperseded(Held ack) {
        Held behind = held.peekFirst();
        return behind != null
                && behind.operation <= durableThrough
                && ack.message instanceof Message.Ack
                && behind.message instanceof Message.Ack
                && behind.to.equals(ack.to)
                && behind.link == ack.link;
    }

    /** Discards the held messages when a role ends, because their sessions have ended too. */
    public void clear() {
        held.clear();
    }
}
