package io.zab.testkit.sim;

import io.zab.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * The last message of a session comes once more, behind the first one of the next session of that epoch. No transport of ours repeats anything;
 * rule G1 does not rely on that.
 */
final class Echo {
    private Message.@Nullable InSession last;
    private int fromLife;
    private int toLife;

    /** What comes behind this message, in one direction between two peers; mostly nothing. */
    @Nullable
    Message behind(Message message, SimProcess from, SimProcess to) {
        if (!(message instanceof Message.InSession next)) {
            return null;
        }
        // Another process numbers its sessions anew.
        Message.InSession earlier = from.life() == fromLife && to.life() == toLife ? last : null;
        last = next;
        fromLife = from.life();
        toLife = to.life();
        return earlier != null && earlier.epoch() == next.epoch() && earlier.session() < next.session()
                ? (Message) earlier
                : null;
    }
}
