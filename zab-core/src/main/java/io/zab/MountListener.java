package io.zab;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Receives the lifecycle and cluster events of the node that hosts a {@link Mount}. It is meant for libraries built on
 * zab; an application uses {@link ZabNodeBuilder#listener}.
 *
 * <p>Unlike an application's listener, this one does not depend on the callback executor. The methods of {@link
 * NodeListener} and {@link #onPeerGone} run on the node's protocol, log or network threads. They must return at once and
 * must not take a lock that can be held for long. An exception is logged.
 */
public interface MountListener extends NodeListener {
    /**
     * Returns the highest version of the mount that becomes active by itself. A higher one waits for {@link
     * MountHost#requestVersion}, so that upgrading the library alone changes nothing that older nodes depend on.
     */
    default int automaticVersionMax() {
        return Integer.MAX_VALUE;
    }

    /**
     * Returns why the mount cannot serve until an operator acts; empty if it can. The node keeps running and voting, but
     * {@link NodeHealth#ready()} fails. Any thread may call it, and it must neither block nor throw.
     */
    default Optional<String> outOfServiceReason() {
        return Optional.empty();
    }

    /**
     * Returns whether the mount's state has a session, of any node or client, that ends unless it is renewed in time. The
     * node then replicates a large batch in parts, because the session's commands and reads wait behind it. The
     * protocol thread calls it for each proposal, and it must neither block nor throw.
     *
     * <p>The default is true, which keeps sessions safe. Return false while the mount has none, because a command that
     * waits for its part can miss its deadline.
     */
    default boolean hasSessions() {
        return true;
    }

    /**
     * Returns a test for the commands of this mount that may take a lease from this node, or start a timer that does. {@link
     * MountHost#leaseBarrier} waits for those. Without a test, which is the default, it is a plain read barrier.
     *
     * <p>The node asks once, before {@link #onStart}. The protocol thread then tests the proposer and the bytes of each command
     * before it is committed, so the test must neither block nor read the state. If it throws, the command counts as a threat.
     */
    default Optional<BiPredicate<PeerId, ByteBuffer>> leaseThreats() {
        return Optional.empty();
    }

    /** Called once by {@link ZabNodeBuilder#start()}, before any command is applied and before any other event. */
    default void onStart(MountHost host) {}

    /**
     * Called when the link to a peer was reset and a new connection to it was refused. Its process has probably ended,
     * but a firewall or proxy can have the same effect. It is never called for an {@linkplain ZabNodeBuilder#observer()
     * observer}, which has no port to refuse a connection.
     */
    default void onPeerGone(PeerId peer) {}

    /**
     * Called by the first {@link ZabNode#close()}, on the caller's thread, while the node still accepts proposals. It
     * may block for up to a second.
     */
    default void onClosing() {}

    /** Called after {@link #onClosing}, once the node has stopped. The mount ends its own threads here. */
    default void onClosed() {}
}
