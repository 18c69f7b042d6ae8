package io.zab.testkit.sim;

import io.zab.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the last message of a session after the first message of the next session in the same epoch. The bundled
 * transports never duplicate messages, but rule G1 must not rely on that.
 */
final class Echo {
    private Message.@Nullable InSession last;
    private int fromLife;
    private int toLife;

    /** Returns the stale message to deliver after this one; usually null. */
    @Nullable
    Message behind(Message message, SimProcess from, SimProcess to) {
        if (!(message instanceof Message.InSession next)) {
            return null;
        }
        // Session numbers restart with each process.
        Message.InSession earlier = from.life() == fromLife && to.life() == toLife ? last : null;
        last = next;
        fromLife = from.life();
        toLife = to.life();
        return earlier != null && earlier.epoch() == next.epoch() && earlier.session() < next.session()
                ? (Message) earlier
                : null;
    }
}
