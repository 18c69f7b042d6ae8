package io.zab.testkit;

import io.zab.StateMachine;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns, as a node does, that {@code restore} left bytes unread. It warns once for all seeds. Thread-safe. */
final class UnreadBytesWarning {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadBytesWarning.class);

    private final AtomicBoolean logged = new AtomicBoolean();

    void report(StateMachine machine, int unread, int length) {
        if (unread > 0 && !logged.getAndSet(true)) {
            LOG.warn(
                    "{} left {} bytes of a snapshot of {} bytes unread, so its state may be incomplete. Check that"
                            + " restore reads everything that writeTo wrote",
                    machine.getClass().getName(),
                    unread,
                    length);
        }
    }
}
