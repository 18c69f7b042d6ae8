package io.zab.testkit.internal.exhaustive;

import io.zab.protocol.peer.Peer;
import java.lang.reflect.Field;

/** Moves a peer's protocol time from 0 to a range in which {@link Fingerprint} can recognize timestamps. */
final class Clocks {
    private Clocks() {}

    static void set(Peer peer, long now) {
        try {
            Field context = Peer.class.getDeclaredField("context");
            context.setAccessible(true);
            Object of = context.get(peer);
            Field time = of.getClass().getDeclaredField("protocolNanos");
            time.setAccessible(true);
            time.setLong(of, now);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("A peer no longer keeps its time in context.protocolNanos", e);
        }
    }
}
