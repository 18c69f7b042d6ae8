package io.zab.transport;

import io.zab.PeerId;
import io.zab.message.ClusterClaim;
import io.zab.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of an {@link Endpoint}.
 *
 * <p>Methods run on the transport's threads and must not block. Calls for one link are sequential; calls for different
 * links may be concurrent. The endpoint assigns link numbers, which are never 0 and never reused within it.
 */
public interface LinkListener {
    /** Called when a link to {@code hello.peer()} is up. Any previous link to that peer has been reported down. */
    void linkUp(long link, Hello hello);

    /**
     * Like {@link #linkUp(long, Hello)}, with the link's feature level. A transport that supports level 2 calls only
     * this method. The default ignores the level.
     */
    default void linkUp(long link, Hello hello, int level) {
        linkUp(link, hello);
    }

    /** Called for each received message. */
    void message(PeerId from, long link, Message message);

    /**
     * Delivers consecutive messages, such as those of one read from a socket. A transport may call this instead of
     * {@link #message} to save a thread switch: the listener may process the messages on the calling thread and call
     * {@link Endpoint#send} or {@link Endpoint#disconnect} from there. The transport must therefore hold no lock.
     *
     * @param messages the messages in order; the transport must not modify the list afterwards
     */
    default void messages(PeerId from, long link, List<Message> messages) {
        for (Message message : messages) {
            message(from, link, message);
        }
    }

    /**
     * Called when bytes arrive from a peer, which shows that it is alive, even in the middle of a large message.
     * Limited to a few calls per heartbeat interval.
     */
    void heard(PeerId from, long link);

    /**
     * Returns whether this listener knows {@link Message.TimedPing}. A node's own does, and a listener that wraps it should pass
     * this call on. The built-in endpoints {@linkplain Endpoint#carriesTimedPings carry} that message only if this is true.
     */
    default boolean acceptsTimedPings() {
        return false;
    }

    /** Called for each note from {@link Endpoint#sendNote}. */
    default void note(PeerId from, long link, byte[] note) {}

    /**
     * Called, in addition to {@link #unreachable}, when this peer refuses a running process because of its settings or
     * its certificate.
     *
     * @param peer the id that the process gave, which need not be a known one
     */
    default void refused(PeerId peer, String reason) {}

    /** Called once when a link goes down. */
    void linkDown(PeerId peer, long link, LinkLoss loss, String detail);

    /**
     * Called when a link cannot be established, for example because a name does not resolve, the connection is refused
     * or the hellos do not match.
     *
     * @param peer the other peer, or null if it did not identify itself
     * @param reason a readable reason
     */
    void unreachable(@Nullable PeerId peer, String reason);

    /**
     * The peer's host refused a connection, so no process listens on its port. A transport calls this in addition to
     * {@link #unreachable}, and only if it can tell a refusal from other failures.
     */
    default void connectionRefused(PeerId peer) {}

    /**
     * Called on a dial-only peer, in addition to {@link #unreachable}, each time that a listening peer refuses it
     * because a live process or a listening peer has its id.
     */
    default void idInUse() {}

    /**
     * Called, in addition to {@link #unreachable}, each time that a handshake fails with a peer that
     * {@linkplain Hello#isForeignTo is foreign} to this one.
     *
     * @param claim the result of that peer's {@link #claim}, or null if the transport does not carry it
     */
    default void foreignPeer(Hello theirs, @Nullable ClusterClaim claim) {}

    /**
     * Called, in addition to {@link #unreachable}, each time that this peer connects to the address of {@code peer} and
     * finds a node that has, or may have, another cluster name. A port that clusters share causes no call.
     *
     * @param claim the result of that node's {@link #claim}, or null if it did not report any
     */
    default void otherCluster(PeerId peer, @Nullable ClusterClaim claim) {}

    /**
     * Returns the payload size that a send queue must allow for, if that exceeds the one in this peer's hello. It may
     * rise while a link is up.
     */
    default int payloadBytesMax() {
        return 0;
    }

    /** Returns the state to report to a foreign peer, or null if there is none. */
    default @Nullable ClusterClaim claim() {
        return null;
    }

    /**
     * Returns whether this peer has joined no cluster yet. While its hello has no cluster identity, the transport must then
     * accept connections only from
     * processes and clusters that it has found by connecting to an address itself. A transport whose addresses cannot
     * pass from one cluster to another may ignore this.
     */
    default boolean confirmsCallers() {
        return false;
    }

    /** Called when the endpoint can no longer keep its links up, for example because its thread has died. */
    default void failed(Throwable cause) {}

    /** Rewrites a phrase that names settings, as {@link io.zab.ZabNodeBuilder#settingNames} asks. */
    default String nameSettings(String message) {
        return message;
    }
}
