package io.zab.message;

import io.zab.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * A peer's accepted epoch and the leader it accepted it from. The peer rejects lower epochs, and any other leader of
 * this epoch. The value is durable before the peer acknowledges it.
 *
 * <p>Recording the leader makes a repeated handshake idempotent and distinguishes two leaders that chose the same epoch
 * (ZOOKEEPER-1291).
 *
 * @param epoch the accepted epoch, which never decreases
 * @param leader the leader that offered it; null only in {@link #NONE}
 */
public record Promise(long epoch, @Nullable PeerId leader) {
    /** No epoch has been accepted yet. */
    public static final Promise NONE = new Promise(0, null);

    @Override
    public String toString() {
        return leader == null ? "<0>" : "<" + epoch + "," + leader + ">";
    }
}
