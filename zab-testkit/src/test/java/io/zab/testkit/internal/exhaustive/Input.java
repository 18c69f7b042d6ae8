package io.zab.testkit.internal.exhaustive;

import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.message.Opening;
import org.jspecify.annotations.Nullable;

/** The input to one peer in one step. Together with the peer's state, it determines everything that the peer does. */
sealed interface Input {
    /** A process starts on the directory. */
    record Start() implements Input {}

    /** The process crashes, and the first {@code kept} unsynced operations survive. */
    record Crash(int kept) implements Input {}

    /** The process crashes, and its directory is wiped. */
    record Wipe() implements Input {}

    record Deliver(PeerId from, long link, Message message) implements Input {}

    record LinkUp(PeerId peer, long link, Opening theirs) implements Input {}

    record LinkDown(PeerId peer, long link) implements Input {}

    /** All pending operations become durable. */
    record Sync() implements Input {}

    /** Time passes until a timeout has an effect. All links stay alive, but the leader is silent. */
    record Timeout() implements Input {}

    /** A fixed time passes. */
    record Pass(long nanos) implements Input {}

    record Submit() implements Input {}

    record Read() implements Input {}

    record Transfer(PeerId target) implements Input {}

    /** A request to change the voters. Each set has one {@linkplain Cluster#bit bit} for a peer. */
    record Change(int added, int removed) implements Input {}

    /** The peer follows {@code leader}, or tries to lead if that is null, regardless of the votes. */
    record Coup(@Nullable PeerId leader) implements Input {}
}
