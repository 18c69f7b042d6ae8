package io.zab.testkit.transport;

import io.zab.message.Message;
import io.zab.transport.Hello;
import io.zab.transport.LinkLoss;
import org.jspecify.annotations.Nullable;

/** A recorded call to a {@link io.zab.transport.LinkListener}. */
public sealed interface LinkEvent {
    /** Returns the id of the peer at the other end, or 0 if it is unknown. */
    int peer();

    /** A link came up. */
    record Up(int peer, long link, Hello hello) implements LinkEvent {}

    /** A message arrived. */
    record Received(int peer, long link, Message message) implements LinkEvent {}

    /** Bytes arrived, which shows that the peer is alive. */
    record Heard(int peer, long link) implements LinkEvent {}

    /** A link went down. */
    record Down(int peer, long link, LinkLoss loss, String detail) implements LinkEvent {}

    /** A link could not be established, for the given reason. */
    record Unreachable(int peer, @Nullable String why) implements LinkEvent {}
}
