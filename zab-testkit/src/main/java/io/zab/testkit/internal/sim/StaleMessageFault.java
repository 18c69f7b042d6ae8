package io.zab.testkit.internal.sim;

import io.zab.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the last message of a session after the first message of the next session in the same epoch. The bundled
 * transports never duplicate messages, but rule G1 must not rely on that.
 */
final class StaleMessageFault {
    private Message.@Nullable InSession last;
    private int fromIncarnation;
    private int toIncarnation;

    /** Returns the stale message to deliver after this one; usually null. */
    @Nullable
    Message staleAfter(Message message, SimProcess from, SimProcess to) {
        if (!(message instanceof Message.InSession next)) {
            return null;
        }
        // Session numbers restart with each process.
        Message.InSession earlier =
                from.incarnation() == fromIncarnation && to.incarnation() == toIncarnation ? last : null;
        last = next;
        fromIncarnation = from.incarnation();
        toIncarnation = to.incarnation();
        return earlier != null && earlier.epoch() == next.epoch() && earlier.session() < next.session()
                ? (Message) earlier
                : null;
    }
}
